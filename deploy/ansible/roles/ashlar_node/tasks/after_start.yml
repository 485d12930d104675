---
- name: End the maintenance
  ansible.builtin.import_tasks: end_maintenance.yml

- name: Give the hosts time to use their paths again
  ansible.builtin.wait_for:
    timeout: "{{ ashlar_restart_pause }}"
  when: not ansible_check_mode

---
- name: Check the variables
  ansible.builtin.import_tasks: check_variables.yml

- name: Wait until the cluster is healthy
  ansible.builtin.import_tasks: health.yml

- name: Wait until the cluster can do without this node
  ansible.builtin.import_tasks: ok_to_stop.yml

- name: Restart the node
  ansible.builtin.systemd:
    name: ashlar
    state: restarted
    daemon_reload: true

- name: Wait until it has caught up
  ansible.builtin.import_tasks: health.yml

- name: Give the hosts time to restore their paths
  ansible.builtin.wait_for:
    timeout: "{{ ashlar_restart_pause }}"
  when: not ansible_check_mode

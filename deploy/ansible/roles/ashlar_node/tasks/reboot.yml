---
- name: Wait until the cluster is healthy
  ansible.builtin.import_tasks: health.yml

- name: Prepare the stop
  ansible.builtin.import_tasks: before_stop.yml

- name: Check that the cluster serves hosts meanwhile
  ansible.builtin.assert:
    that: not ashlar_node_is_too_small or ashlar_allow_pause | bool
    fail_msg: "{{ ashlar_node_pause_refusal }}"
    quiet: true

- name: Stop the node gracefully
  ansible.builtin.systemd:
    name: ashlar
    state: stopped

- name: Run ashlar_reboot_tasks
  ansible.builtin.include_tasks: "{{ ashlar_node_reboot_tasks }}"
  when: ashlar_reboot_tasks | length > 0

- name: Reboot the server
  ansible.builtin.reboot:
    reboot_timeout: "{{ ashlar_maintenance_timeout }}"

- name: Wait until the node has started
  ansible.builtin.systemd:
    name: ashlar
    state: started

- name: Wait until it has caught up
  ansible.builtin.import_tasks: health.yml

- name: Return it to service
  ansible.builtin.import_tasks: after_start.yml

---
- name: Wait until the cluster is healthy
  ansible.builtin.import_tasks: upgrade_health.yml
  when: not ashlar_full_stop | bool

- name: Prepare the stop
  ansible.builtin.import_tasks: before_stop.yml
  when: not ashlar_full_stop | bool and not ashlar_node_installed | default(false)

- name: Stop the node, install the package and start the node
  ansible.builtin.import_tasks: upgrade_install.yml
  when: not ashlar_node_installed | default(false)

- name: Wait until it has caught up
  ansible.builtin.import_tasks: upgrade_health.yml

- name: Check that it runs the package
  ansible.builtin.assert:
    that: running == ashlar_node_target.Version
    fail_msg: The node runs {{ running }} instead of {{ ashlar_node_target.Version }}; see 'systemctl cat ashlar'.
    quiet: true
  vars:
    running: >-
      {{ (ashlar_node_status.stdout | from_json).nodes | selectattr('id', 'equalto', ashlar_node_id | int)
         | map(attribute='build.software') | first }}

- name: Return it to service
  ansible.builtin.import_tasks: after_start.yml

- name: Note that this node is done
  ansible.builtin.file:
    path: "{{ ashlar_node_upgrade_marker }}"
    state: absent

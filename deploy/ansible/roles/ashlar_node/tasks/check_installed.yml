---
- name: Look for a configuration
  ansible.builtin.stat:
    path: /etc/ashlar/node.yaml
  register: ashlar_node_file

- name: Check the variables
  ansible.builtin.import_tasks: check_variables.yml
  vars:
    ashlar_node_needs_disks: true

- name: Look for the other nodes
  ansible.builtin.import_tasks: find_nodes.yml

- name: Examine the servers
  ansible.builtin.include_tasks: check.yml
  vars:
    ashlar_node_examines_all: true
  when: not ansible_check_mode

---
# Checks the variables of nodes, volumes and hosts, without connecting to a server. install.yml starts with this.
- name: Check the nodes
  hosts: ashlar_nodes
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the node
      ansible.builtin.import_role:
        name: ashlar_node
        tasks_from: check_variables
      vars:
        ashlar_node_needs_disks: true

    - name: Check the volumes and mappings
      ansible.builtin.import_role:
        name: ashlar_volumes
        tasks_from: check_variables
      when: inventory_hostname == ansible_play_hosts_all[0]
      tags: [volumes]

- name: Check the hosts
  hosts: ashlar_hosts
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the host
      ansible.builtin.import_role:
        name: ashlar_host
        tasks_from: check_variables
  tags: [hosts]

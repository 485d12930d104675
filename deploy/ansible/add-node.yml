---
# Sets up every node of the inventory that has none yet, and applies changed disks and failure domains to the others.
# With --limit, only those nodes.
- name: Install and start the nodes
  hosts: ashlar_nodes
  become: true
  gather_facts: false
  any_errors_fatal: true
  roles:
    - ashlar_node

- name: Restart the nodes whose configuration has changed, one at a time
  hosts: ashlar_nodes
  become: true
  gather_facts: false
  any_errors_fatal: true
  serial: 1
  tasks:
    - name: Restart the node
      ansible.builtin.include_role:
        name: ashlar_node
        tasks_from: restart
      when: ashlar_node_needs_restart | default(false)

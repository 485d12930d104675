---
# Restarts the nodes one at a time, and stops at the first one after which the cluster does not become healthy.
- name: Check the variables, and finish an interrupted run
  hosts: ashlar_nodes
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the variables, and finish an interrupted run
      ansible.builtin.import_role:
        name: ashlar_node
        tasks_from: resume

- name: Restart the nodes
  hosts: ashlar_nodes
  become: true
  gather_facts: false
  any_errors_fatal: true
  serial: 1
  tasks:
    - name: Restart the node
      ansible.builtin.import_role:
        name: ashlar_node
        tasks_from: restart

---
# Reboots the servers one at a time, each in maintenance, and stops at the first one after which the cluster does not
# become healthy. ashlar_reboot_tasks names a file of tasks to run before each reboot, while the node is stopped.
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

- name: Reboot the servers
  hosts: ashlar_nodes
  become: true
  gather_facts: false
  any_errors_fatal: true
  serial: 1
  tasks:
    - name: Reboot the server
      ansible.builtin.import_role:
        name: ashlar_node
        tasks_from: reboot

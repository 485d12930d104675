---
# Runs "ashlar check" on servers that have the package. With --limit, on those servers and their links to all others.
- name: Examine the servers
  hosts: ashlar_nodes
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Examine the server
      ansible.builtin.import_role:
        name: ashlar_node
        tasks_from: check_installed

---
# Gives an open cluster a CA, mutual TLS and API tokens. Hosts' I/O waits while the nodes restart.
- name: Secure the cluster
  hosts: ashlar_nodes
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Create the CA, enroll the nodes and restart them
      ansible.builtin.import_role:
        name: ashlar_node
        tasks_from: secure

---
# Recovers a cluster that has lost a majority of its voters, or its system disks. Without confirm=true it only reports.
#   ansible-playbook -i INVENTORY recover.yml -e lost=2,3 -e confirm=true
- name: Recover the cluster
  hosts: ashlar_nodes
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Start the nodes that answer, and recover from their disks
      ansible.builtin.import_role:
        name: ashlar_node
        tasks_from: recover

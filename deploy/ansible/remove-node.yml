---
# Drains a node, stops it and removes it from the cluster. Its files are kept.
#   ansible-playbook -i INVENTORY remove-node.yml -e node=store4
- name: Remove a node
  hosts: "{{ groups['ashlar_nodes'] | default([]) | reject('equalto', node | default('')) | first | default('ashlar_nodes') }}"
  become: true
  gather_facts: false
  tasks:
    - name: Drain, stop and remove the node
      ansible.builtin.import_role:
        name: ashlar_node
        tasks_from: remove

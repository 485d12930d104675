---
# Puts a new disk in the place of a node's old one. Name the new device in the inventory first.
#   ansible-playbook -i INVENTORY replace-disk.yml -e node=store2 -e path=/srv/ashlar/disk1
- name: Replace a disk
  hosts: "{{ node | default('ashlar_nodes[0]') }}"
  become: true
  gather_facts: false
  tasks:
    - name: Replace the disk
      ansible.builtin.import_role:
        name: ashlar_node
        tasks_from: replace_disk

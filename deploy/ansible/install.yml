---
# Brings nodes, volumes and hosts to what the inventory says. Safe to run again.
- name: Check the inventory
  ansible.builtin.import_playbook: check-inventory.yml

- name: Install the nodes
  ansible.builtin.import_playbook: add-node.yml

- name: Create volumes and mappings
  hosts: ashlar_nodes
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Apply the declared volumes, initiators and mappings
      ansible.builtin.include_role:
        name: ashlar_volumes
      when: inventory_hostname == ansible_play_hosts_all[0] and (ashlar_node_serving | default(true))
  tags: [volumes]

- name: Attach the hosts
  hosts: ashlar_hosts
  become: true
  gather_facts: false
  roles:
    - ashlar_host
  tags: [hosts]

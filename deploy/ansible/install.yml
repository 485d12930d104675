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
      vars:
        witnesses: "{{ ansible_play_hosts_all | map('extract', hostvars) | map(attribute='ashlar_witness', default=false) | map('bool') }}"
        servers: "{{ ansible_play_hosts_all | zip(witnesses) | rejectattr('1') | map('first') | list }}"
      when: inventory_hostname in servers[:1] and (ashlar_node_serving | default(true))
  tags: [volumes]

- name: Attach the hosts
  hosts: ashlar_hosts
  become: true
  gather_facts: false
  roles:
    - ashlar_host
  tags: [hosts]

---
- name: Join a secure cluster
  ansible.builtin.include_tasks: redeem_token.yml
  vars:
    command: "{{ ['ashlar', 'node', 'join', '--node', ashlar_node_id | int | string] + ashlar_node_arguments }}"
  when: ashlar_node_joins_securely and inventory_hostname != ashlar_node_source

- name: Join an open cluster
  ansible.builtin.include_tasks: join_open.yml
  when: not ashlar_node_joins_securely and inventory_hostname != ashlar_node_source

- name: Apply ashlar_transport before the node starts
  ansible.builtin.import_tasks: transport.yml

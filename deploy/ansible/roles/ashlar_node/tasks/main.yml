---
- name: Check the inventory
  ansible.builtin.assert:
    that:
      - ashlar_node_id is defined
      - ashlar_disks | default([]) | length > 0
      - ashlar_disks | rejectattr('path', 'defined') | length == 0
      - ids | length == groups['ashlar_nodes'] | length
    fail_msg: >-
      Give every node an ashlar_node_id of its own, and ashlar_disks with a path for each disk;
      see inventories/three-nodes.yml.
    quiet: true
  vars:
    ids: >-
      {{ groups['ashlar_nodes'] | map('extract', hostvars) | selectattr('ashlar_node_id', 'defined')
         | map(attribute='ashlar_node_id') | map('int') | unique }}

- name: Check the host addresses
  ansible.builtin.assert:
    that: ashlar_host_addresses is not string and ashlar_host_addresses is sequence and ashlar_host_addresses | length > 0
    fail_msg: ashlar_host_addresses is a list, such as [192.0.2.1, '2001:db8::1'].
    quiet: true

- name: Look for a configuration
  ansible.builtin.stat:
    path: /etc/ashlar/node.yaml
  register: ashlar_node_file

- name: Check the transport, and install its libraries
  ansible.builtin.import_tasks: prepare_transport.yml

- name: Install the package
  ansible.builtin.import_tasks: package.yml

- name: Prepare the disks
  ansible.builtin.include_tasks: disk.yml
  loop: "{{ ashlar_disks | selectattr('device', 'defined') }}"
  loop_control:
    loop_var: disk

- name: Note whether the node can serve after this run
  ansible.builtin.set_fact:
    ashlar_node_serving: "{{ ashlar_node_file.stat.exists or not ansible_check_mode }}"

- name: Report a node that would be set up
  ansible.builtin.debug:
    msg: Would be set up as node {{ ashlar_node_id }}, and started.
  changed_when: true
  when: not ashlar_node_serving

- name: Set up a new node
  ansible.builtin.include_tasks: setup.yml
  when: >-
    not ansible_check_mode
    and ansible_play_hosts | map('extract', hostvars, ['ashlar_node_file', 'stat', 'exists']) | reject | list | length > 0

- name: Configure and start the node
  ansible.builtin.include_tasks: service.yml
  when: ashlar_node_serving

---
# Runs on a node that stays; "node" names the one that goes.
- name: Check the arguments
  ansible.builtin.assert:
    that: node | default('') in groups['ashlar_nodes']
    fail_msg: Name a node of the inventory with -e node=NAME.
    quiet: true

- name: Check the variables
  ansible.builtin.import_tasks: check_variables.yml

- name: Read the cluster's status
  ansible.builtin.command: ashlar status --local -o json
  register: ashlar_node_status
  changed_when: false
  check_mode: false

- name: Look the node up
  ansible.builtin.set_fact:
    ashlar_node_records: >-
      {{ (ashlar_node_status.stdout | from_json).nodes | selectattr('id', 'equalto', hostvars[node].ashlar_node_id | int) }}

- name: Check that its replicas and fragments have somewhere to go
  ansible.builtin.assert:
    that: domains | length >= needed | int
    fail_msg: Only the failure domains {{ domains | join(', ') }} would be left, and a pool needs {{ needed }}; add a node first.
    quiet: true
  vars:
    status: "{{ ashlar_node_status.stdout | from_json }}"
    codes: "{{ status.pools | map(attribute='coding.code', default='') | select }}"
    needed: >-
      {{ (status.pools | map(attribute='replicas') | list
          + codes | map('split', '+') | map('map', 'int') | map('sum') | list) | max }}
    domains: >-
      {{ status.nodes | rejectattr('id', 'equalto', hostvars[node].ashlar_node_id | int)
         | map(attribute='failureDomain') | unique }}

- name: Drain, stop and remove it
  when: ashlar_node_records | length > 0 and not ansible_check_mode
  block:
    - name: Drain the node
      ansible.builtin.import_tasks: drain.yml
      vars:
        ashlar_node_to_drain: "{{ ashlar_node_records[0] }}"

    - name: Wait until the cluster can do without it
      ansible.builtin.import_tasks: ok_to_stop.yml
      vars:
        ashlar_node_to_stop: "{{ hostvars[node].ashlar_node_id }}"
        ashlar_node_is_restarted: false
      when: (ashlar_node_drained.stdout | from_json).up

    - name: Stop it, if its machine still answers
      ansible.builtin.systemd:
        name: ashlar
        state: stopped
        enabled: false
      delegate_to: "{{ node }}"
      ignore_unreachable: true

    - name: Remove it from the cluster
      ansible.builtin.command: ashlar node remove {{ hostvars[node].ashlar_node_id | int }} --yes --local
      register: ashlar_node_removal
      changed_when: true
      until: ashlar_node_removal.rc == 0
      retries: 20
      delay: 3

- name: Say what is left to do
  ansible.builtin.debug:
    msg: Delete {{ node }} from the inventory. Its id cannot be used again.

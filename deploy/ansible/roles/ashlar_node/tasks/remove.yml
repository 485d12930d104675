---
# Runs on a node that stays; "node" names the one that goes.
- name: Check the arguments
  ansible.builtin.assert:
    that: node | default('') in groups['ashlar_nodes']
    fail_msg: Name a node of the inventory with -e node=NAME.
    quiet: true

- name: Look the node up
  ansible.builtin.uri:
    url: "{{ ashlar_api }}/v1/nodes/{{ hostvars[node].ashlar_node_id }}"
    use_proxy: false
    status_code: [200, 404]
  register: ashlar_node_record
  check_mode: false

- name: Read the cluster's status
  ansible.builtin.uri:
    url: "{{ ashlar_api }}/v1/status"
    use_proxy: false
  register: ashlar_node_status
  check_mode: false

- name: Check that its replicas have somewhere to go
  ansible.builtin.assert:
    that: domains | length >= ashlar_node_status.json.pools | map(attribute='replicas') | max
    fail_msg: Only the failure domains {{ domains | join(', ') }} would be left; add a node first.
    quiet: true
  vars:
    domains: >-
      {{ ashlar_node_status.json.nodes | rejectattr('id', 'equalto', hostvars[node].ashlar_node_id | int)
         | map(attribute='failureDomain') | unique }}

- name: Drain, stop and remove it
  when: ashlar_node_record.status == 200 and not ansible_check_mode
  block:
    - name: Start draining the node
      ansible.builtin.command: ashlar node drain {{ hostvars[node].ashlar_node_id }} --api {{ ashlar_api }}
      changed_when: true
      when: ashlar_node_record.json.adminState != 'DRAINING'

    - name: Wait until it holds nothing
      ansible.builtin.uri:
        url: "{{ ashlar_node_record.url }}"
        use_proxy: false
      register: ashlar_node_drained
      until: ashlar_node_drained.json.replicas | default(1) == 0 and ashlar_node_drained.json.volumes == 0
      retries: "{{ ashlar_drain_timeout | int // 5 }}"
      delay: 5

    - name: Stop it, if its machine still answers
      ansible.builtin.systemd:
        name: ashlar
        state: stopped
        enabled: false
      delegate_to: "{{ node }}"
      ignore_unreachable: true

    - name: Remove it from the cluster
      ansible.builtin.command: ashlar node remove {{ hostvars[node].ashlar_node_id }} --yes --api {{ ashlar_api }}
      register: ashlar_node_removal
      changed_when: true
      until: ashlar_node_removal.rc == 0
      retries: 20
      delay: 3

- name: Say what is left to do
  ansible.builtin.debug:
    msg: Delete {{ node }} from the inventory. Its id cannot be used again.

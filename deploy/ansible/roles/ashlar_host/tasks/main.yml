---
- name: Check the variables
  ansible.builtin.import_tasks: check_variables.yml

- name: Ask a node for the target's name and portals
  ansible.builtin.command: ashlar status --local -o json
  delegate_to: "{{ groups['ashlar_nodes'][0] }}"
  register: ashlar_host_status
  changed_when: false
  check_mode: false
  # In check mode the cluster may not exist yet.
  failed_when: ashlar_host_status.rc != 0 and not ansible_check_mode

- name: Set up the initiator
  vars:
    cluster: "{{ ashlar_host_status.stdout | from_json }}"
    all_portals: "{{ cluster.nodes | map(attribute='addresses.' + ashlar_host_portal_field, default=[]) | flatten }}"
    portals: "{{ all_portals | select('search', ashlar_host_portal_pattern) | list }}"
  when: ashlar_host_status.rc == 0
  block:
    - name: Check that the cluster serves NVMe over RDMA
      ansible.builtin.assert:
        that: all_portals | length > 0
        fail_msg: >-
          The cluster has no RDMA portals. Set ashlar_rdma_addresses for the nodes, and after an upgrade run
          'ashlar upgrade finalize'.
        quiet: true
      when: ashlar_host_uses_rdma

    - name: Check that there is a portal to connect to
      ansible.builtin.assert:
        that: portals | length > 0
        fail_msg: >-
          No portal matches ashlar_host_portal_pattern {{ ashlar_host_portal_pattern | to_json }}.
          The cluster's portals for {{ ashlar_host_protocol }} are: {{ all_portals | join(', ') or 'none' }}.
        quiet: true

    - name: Configure the initiator, and attach the volumes
      ansible.builtin.include_tasks: "{{ ashlar_host_protocol }}.yml"

    - name: Connect later to nodes that are down at boot
      ansible.builtin.import_tasks: late_paths.yml

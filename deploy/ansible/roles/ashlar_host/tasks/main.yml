---
- name: Check the protocol
  ansible.builtin.assert:
    that: ashlar_host_protocol in ['iscsi', 'nvme']
    fail_msg: Set ashlar_host_protocol to iscsi or nvme.
    quiet: true

- name: Ask a node for the target's name and portals
  ansible.builtin.command: ashlar status --local -o json
  delegate_to: "{{ groups['ashlar_nodes'][0] }}"
  register: ashlar_host_status
  changed_when: false
  check_mode: false
  # In check mode the cluster may not exist yet.
  failed_when: ashlar_host_status.rc != 0 and not ansible_check_mode

- name: Set up the initiator
  ansible.builtin.include_tasks: "{{ ashlar_host_protocol }}.yml"
  vars:
    cluster: "{{ ashlar_host_status.stdout | from_json }}"
    portals: >-
      {{ cluster.nodes | map(attribute='addresses.' + ashlar_host_protocol + 'Portals') | flatten
         | select('search', ashlar_host_portal_pattern) | list }}
  when: ashlar_host_status.rc == 0

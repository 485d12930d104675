---
# Waits until a node can be stopped without interrupting I/O. By default that is this node, for a restart.
- name: Read the voters and the pools
  ansible.builtin.command: ashlar status --local -o json
  register: ashlar_node_layout
  changed_when: false
  check_mode: false

- name: Wait until the node is ok to stop
  ansible.builtin.command: ashlar node ok-to-stop {{ ashlar_node_to_stop | default(ashlar_node_id) | int }} --local
  register: ashlar_node_verdict
  until: ashlar_node_verdict.rc == 0
  retries: "{{ ashlar_health_timeout | int // 3 }}"
  delay: 3
  changed_when: false
  check_mode: false
  vars:
    layout: "{{ ashlar_node_layout.stdout | from_json }}"
    # Every restart pauses the I/O of such a cluster, so the answer would never be yes.
    is_too_small: >-
      {{ ashlar_node_is_restarted | default(true) and (layout.nodes | selectattr('voter') | list | length < 3
         or layout.pools | map(attribute='replicas') | zip(layout.pools | map(attribute='inSyncMin'))
            | map('unique') | map('length') | select('equalto', 1) | list | length > 0) }}
  when: not is_too_small

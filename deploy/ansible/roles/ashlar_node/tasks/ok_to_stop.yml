---
# Waits until a node can be stopped without interrupting I/O. By default that is this node, for a restart.
- name: Read the voters, the pools and the format version
  ansible.builtin.command: ashlar status --local -o json
  register: ashlar_node_layout
  changed_when: false
  check_mode: false

- name: Wait until the node is ok to stop
  ansible.builtin.command: >-
    ashlar node ok-to-stop {{ ashlar_node_to_stop | default(ashlar_node_id) | int }} --local
    {{ '-o json' if ashlar_allow_pause | bool else '' }}
  register: ashlar_node_verdict
  failed_when: >-
    ashlar_node_verdict.rc != 0
    and not (ashlar_allow_pause | bool and ashlar_node_verdict.stdout | length > 0
             and (ashlar_node_verdict.stdout | from_json).reasons | default([]) | map(attribute='code') | unique | list == ['HOST_PATHS_LOST'])
  until: ashlar_node_verdict is not failed
  retries: "{{ ashlar_health_timeout | int // 3 }}"
  delay: 3
  changed_when: false
  check_mode: false
  when: not (ashlar_node_is_restarted | default(true) and ashlar_node_is_too_small)

---
- name: Wait until all nodes are up and all replicas are in sync
  ansible.builtin.command: ashlar status --local -o json
  register: ashlar_node_status
  until: >-
    ashlar_node_status.rc == 0
    and (ashlar_node_status.stdout | from_json).health == 'HEALTHY'
    and (ashlar_node_status.stdout | from_json).nodes | rejectattr('inTouch') | length == 0
    and (ashlar_node_status.stdout | from_json).nodes | selectattr('id', 'equalto', ashlar_node_id | int) | length == 1
  retries: "{{ ashlar_node_wait | default(ashlar_health_timeout) | int // 3 }}"
  delay: 3
  changed_when: false
  check_mode: false

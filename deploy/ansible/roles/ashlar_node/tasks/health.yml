---
- name: Wait until all nodes are up and all replicas are in sync
  ansible.builtin.uri:
    url: "{{ ashlar_api }}/v1/status"
    use_proxy: false
  register: ashlar_node_status
  until: >-
    ashlar_node_status.json.health | default('') == 'HEALTHY'
    and ashlar_node_status.json.nodes | rejectattr('up') | length == 0
    and ashlar_node_status.json.nodes | selectattr('id', 'equalto', ashlar_node_id | int) | length == 1
  retries: "{{ ashlar_health_timeout | int // 3 }}"
  delay: 3
  check_mode: false

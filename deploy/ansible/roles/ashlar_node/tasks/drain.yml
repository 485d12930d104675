---
# Empties the node whose record in the cluster's status is ashlar_node_to_drain.
- name: Start draining the node
  ansible.builtin.command: ashlar node drain {{ ashlar_node_to_drain.id }} --local
  changed_when: true
  when: ashlar_node_to_drain.adminState != 'DRAINING'

- name: Wait until it holds nothing
  ansible.builtin.command: ashlar node show {{ ashlar_node_to_drain.id }} --local -o json
  changed_when: false
  register: ashlar_node_drained
  until: >-
    ashlar_node_drained.rc == 0
    and (ashlar_node_drained.stdout | from_json).replicas == 0
    and (ashlar_node_drained.stdout | from_json).volumes == 0
    and not (ashlar_node_drained.stdout | from_json).fragments | default(false)
  retries: "{{ ashlar_drain_timeout | int // 5 }}"
  delay: 5

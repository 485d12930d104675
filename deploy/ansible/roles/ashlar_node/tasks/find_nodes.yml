---
# Sets ashlar_node_peers on the first server of the play.
- name: Look for nodes that are set up, also outside of --limit
  ansible.builtin.stat:
    path: /etc/ashlar/node.yaml
  delegate_to: "{{ item }}"
  loop: "{{ groups['ashlar_nodes'] }}"
  register: ashlar_node_peers
  ignore_unreachable: true
  when: inventory_hostname == ansible_play_hosts[0]

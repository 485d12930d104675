---
- name: Ask firewalld for its open ports
  ansible.builtin.command: firewall-cmd --list-ports
  register: ashlar_node_firewall
  changed_when: false
  failed_when: false # it is not installed, or not running
  check_mode: false

- name: Open the node's ports in firewalld's default zone
  ansible.builtin.shell: firewall-cmd --permanent --add-port={{ item | quote }} && firewall-cmd --add-port={{ item | quote }}
  loop: "{{ (ports + nbd) | map('regex_replace', '$', '/tcp') | list }}"
  changed_when: true
  when: ashlar_node_firewall.rc == 0 and item not in ashlar_node_firewall.stdout.split()
  vars:
    ports: "{{ ['7460-7462', '7463', '7480'] + ([] if ashlar_witness | bool else ['3260', '4420', '8009']) }}"
    nbd: "{{ [ashlar_nbd_port | string] if ashlar_nbd_port | default(0) else [] }}"

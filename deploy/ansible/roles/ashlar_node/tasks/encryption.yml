---
# Applies ashlar_encrypt_data to a secure node. An open node stays open.
- name: Read the node's security settings
  ansible.builtin.import_tasks: read_configuration.yml

- name: Set whether data between nodes is encrypted
  ansible.builtin.replace:
    path: /etc/ashlar/node.yaml
    regexp: '^security:.*(\n[ \t]+\S.*)*'
    replace: "security: {{ wanted | to_json(ensure_ascii=false) | replace(backslash, backslash * 2) }}"
  vars:
    wanted: "{{ ashlar_node_security | combine({'encryptData': ashlar_encrypt_data | bool}) }}"
    backslash: \
  register: ashlar_node_encryption
  when: >-
    ashlar_node_security | length > 0
    and ashlar_node_security.encryptData | default(true) | bool != ashlar_encrypt_data | bool

---
# Sets ashlar_node_security to the node's "security" mapping, which is empty if the node is open.
- name: Read the node's configuration
  ansible.builtin.slurp:
    src: /etc/ashlar/node.yaml
  register: ashlar_node_text

- name: Note its API address and its security settings
  ansible.builtin.set_fact:
    ashlar_node_api: "{{ configuration.addresses.api }}"
    ashlar_node_security: "{{ configuration.security if configuration.security | default(none) is mapping else {} }}"
  vars:
    configuration: "{{ ashlar_node_text.content | b64decode | from_yaml }}"

---
# Sets ashlar_node_security to the node's "security" mapping, which is empty if the node is open, and
# ashlar_node_addresses, ashlar_node_transport and ashlar_node_ucx to its "addresses", "transport" and "ucx".
- name: Read the node's configuration
  ansible.builtin.slurp:
    src: /etc/ashlar/node.yaml
  register: ashlar_node_text

- name: Note its addresses, and its security and transport settings
  ansible.builtin.set_fact:
    ashlar_node_addresses: "{{ configuration.addresses }}"
    ashlar_node_api: "{{ configuration.addresses.api }}"
    ashlar_node_security: "{{ configuration.security if configuration.security | default(none) is mapping else {} }}"
    ashlar_node_transport: "{{ configuration.transport | default('tcp', true) }}"
    ashlar_node_ucx: "{{ configuration.ucx | default({}, true) }}"
  vars:
    configuration: "{{ ashlar_node_text.content | b64decode | from_yaml }}"

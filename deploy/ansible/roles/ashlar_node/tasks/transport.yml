---
# Applies ashlar_transport and ashlar_ucx_device. With the defaults it adds no key to the configuration.
- name: Read the node's transport settings
  ansible.builtin.import_tasks: read_configuration.yml

- name: Add a mapping for UCX
  ansible.builtin.lineinfile:
    path: /etc/ashlar/node.yaml
    line: "ucx: {}"
  when: ashlar_transport == 'ucx' and (ashlar_node_text.content | b64decode) is not search('(?m)^ucx:')

- name: Set the RDMA port
  ansible.builtin.replace:
    path: /etc/ashlar/node.yaml
    regexp: '^ucx:.*(\n([ \t\r]*\n|#.*\n)*[ \t]+\S.*)*'
    replace: "ucx: {{ ashlar_node_ucx | combine({'device': ashlar_ucx_device}) | to_json }}"
  register: ashlar_node_device_setting
  when: ashlar_transport == 'ucx' and ashlar_node_ucx.device | default('') != ashlar_ucx_device

- name: Set the transport
  ansible.builtin.lineinfile:
    path: /etc/ashlar/node.yaml
    regexp: "^transport:"
    line: "transport: {{ ashlar_transport }}"
  register: ashlar_node_transport_setting
  when: ashlar_node_transport != ashlar_transport

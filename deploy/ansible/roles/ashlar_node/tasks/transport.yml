---
# Applies ashlar_transport, ashlar_ucx_device, ashlar_rdma_addresses and ashlar_nbd_port. The defaults add no key.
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

- name: Set the portals for NVMe over RDMA
  ansible.builtin.replace:
    path: /etc/ashlar/node.yaml
    regexp: '^addresses:.*(\n([ \t\r]*\n|#.*\n)*[ \t]+\S.*)*'
    replace: |-
      addresses:{% for key, value in ashlar_node_addresses.items() if key != 'nvmeRdma' %}

        {{ key }}: {{ value | to_json }}{% endfor %}{% if portals %}

        nvmeRdma: {{ portals | to_json }}{% endif %}
  register: ashlar_node_rdma_setting
  vars:
    portals: "{{ ashlar_node_rdma_addresses | map('regex_replace', '^(.*:.*)$', '[\\1]') | map('regex_replace', '$', ':4420') | list }}"
  when: ashlar_rdma_addresses is defined and [ashlar_node_addresses.nvmeRdma | default([])] | flatten != portals

- name: Set the port for NBD
  ansible.builtin.lineinfile:
    path: /etc/ashlar/node.yaml
    regexp: "^nbdPort:"
    line: "nbdPort: {{ ashlar_nbd_port | int }}"
    state: "{{ 'present' if ashlar_nbd_port | int else 'absent' }}"
  register: ashlar_node_nbd_setting
  when: ashlar_nbd_port is defined and not ashlar_witness | bool

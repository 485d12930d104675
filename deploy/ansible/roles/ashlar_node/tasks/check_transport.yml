---
# Refuses a transport with which the node would not start. The caller sets "secure" for the node's cluster,
# and "transport" if it is not that of the inventory.
- name: Check that UCX is not asked to encrypt
  ansible.builtin.assert:
    that: transport | default(ashlar_transport) != 'ucx' or not secure | bool or not ashlar_encrypt_data | bool
    fail_msg: >-
      UCX does not encrypt. If the network between the nodes is trusted, set ashlar_encrypt_data to false
      (see docs/security.md); otherwise set ashlar_transport to tcp, and run install.yml.
    quiet: true

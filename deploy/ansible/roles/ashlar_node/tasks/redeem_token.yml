---
# Runs "command" with a one-time join token from ashlar_node_source, which must be running.
# The tasks that handle the token log nothing, so their errors are reported separately.
- name: Find out whether the issuer's release has tokens for witnesses
  ansible.builtin.command: ashlar node token --help
  delegate_to: "{{ ashlar_node_source }}"
  register: ashlar_node_token_help
  changed_when: false
  when: ashlar_witness | bool

- name: Get a join token
  ansible.builtin.command: >-
    ashlar node token --local --expires 10min
    {{ '--witness' if '--witness' in ashlar_node_token_help.stdout | default('') else '' }}
  delegate_to: "{{ ashlar_node_source }}"
  register: ashlar_node_token
  changed_when: true
  failed_when: false
  no_log: true

- name: Check that there is a token
  ansible.builtin.assert:
    that: ashlar_node_token.rc == 0
    fail_msg: "{{ ashlar_node_source }} issued no join token: {{ ashlar_node_token.stderr | default('') }}"
    quiet: true

- name: Get the node's credentials
  ansible.builtin.command:
    argv: "{{ command + ['--token', '-'] }}"
    stdin: "{{ ashlar_node_token.stdout }}"
  register: ashlar_node_redeemed
  changed_when: true
  failed_when: false
  no_log: true

- name: Check that the node has its credentials
  ansible.builtin.assert:
    that: ashlar_node_redeemed.rc == 0
    fail_msg: "{{ command | join(' ') }} failed: {{ ashlar_node_redeemed.stderr | default('') }}"
    quiet: true

---
# Runs on the controller, and connects to no server.
- name: Check the host's variables
  ansible.builtin.assert:
    that: problems | length == 0
    fail_msg: "{{ problems }}"
    quiet: true
  vars:
    problems: "{{ lookup('template', role_path + '/templates/variable_problems.j2').splitlines() | map('trim') | select | list }}"

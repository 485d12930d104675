---
# Runs on the controller, and connects to no server.
- name: Check the declared volumes, initiators, backups and mirrors
  ansible.builtin.assert:
    that: problems | length == 0
    fail_msg: "{{ problems }}"
    quiet: true
  vars:
    texts: "{{ query('template', role_path + '/templates/variable_problems.j2', role_path + '/templates/protection_problems.j2') }}"
    problems: "{{ (texts | join).splitlines() | map('trim') | select | list }}"

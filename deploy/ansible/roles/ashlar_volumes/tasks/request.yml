---
# Sends the change that "request" describes; in check mode only reports it.
- name: "{{ request.what }}"
  ansible.builtin.uri:
    url: "{{ request.url }}{{ '?reduceProtection=true' if ashlar_reduce_protection | bool else '' }}"
    method: "{{ request.method }}"
    body: "{{ request.body | to_json if 'body' in request else omit }}"
  register: ashlar_volumes_answer
  changed_when: true
  failed_when: false
  no_log: "{{ request.is_secret | default(false) }}"

- name: Check the answer
  ansible.builtin.assert:
    that: ashlar_volumes_answer.status in [200, 201, 204]
    fail_msg: >-
      The cluster refused: {{ ashlar_volumes_answer.json | default(ashlar_volumes_answer.msg) }}
      {{- '; with a playbook, give -e ashlar_reduce_protection=true'
          if ashlar_volumes_answer.json.code | default('') == 'reduces_protection' else '' }}
    quiet: true
  when: not ansible_check_mode

- name: Report the change
  ansible.builtin.debug:
    msg: "{{ request.what }}"
  changed_when: true
  when: ansible_check_mode

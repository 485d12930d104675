---
# The modules would create missing parents under root's umask, which may lock the node's user out.
- name: Create {{ disk.path }}
  ansible.builtin.shell:
    cmd: umask 022 && mkdir -p {{ disk.path | quote }}
    creates: "{{ disk.path | regex_replace('([][*?])', '[\\1]') }}"

- name: Check that the node's user can reach {{ disk.path }}
  ansible.builtin.command: setpriv --reuid=ashlar --regid=ashlar --init-groups test -e {{ disk.path | quote }}
  register: ashlar_node_reachable
  changed_when: false
  failed_when: false

- name: Refuse a directory that the node's user cannot reach
  ansible.builtin.assert:
    that: ashlar_node_reachable.rc == 0
    fail_msg: The user ashlar may not enter a parent of {{ disk.path }}. Run 'namei -l' on the path, and 'chmod o+x' on that parent.
    quiet: true
  when: not ansible_check_mode

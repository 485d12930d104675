---
- name: Reload multipathd
  ansible.builtin.systemd:
    name: multipathd
    state: reloaded
  when: ashlar_host_attach | bool

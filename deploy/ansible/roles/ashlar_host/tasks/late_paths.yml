---
- name: Install the script that connects to nodes that were down at boot
  ansible.builtin.copy:
    src: ashlar-connect
    dest: /usr/local/sbin/ashlar-connect
    mode: "0755"

- name: Write its unit
  ansible.builtin.template:
    src: connect.service.j2
    dest: /etc/systemd/system/{{ ashlar_host_connect_unit }}
    mode: "0644"
  register: ashlar_host_connect_file

- name: Run it at boot
  ansible.builtin.systemd:
    name: "{{ ashlar_host_connect_unit }}"
    enabled: true
    daemon_reload: "{{ ashlar_host_connect_file.changed }}"
  when: ashlar_host_attach | bool and not ansible_check_mode

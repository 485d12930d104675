---
- name: Copy the package
  ansible.builtin.copy:
    src: "{{ ashlar_package }}"
    dest: /var/cache/ashlar.deb
    mode: "0644"
  register: ashlar_node_copy

- name: Install the package
  ansible.builtin.apt:
    deb: /var/cache/ashlar.deb
    install_recommends: false
  when: not (ansible_check_mode and ashlar_node_copy is changed)

- name: Install ISA-L, which makes erasure coding faster
  ansible.builtin.apt:
    name: libisal2
    install_recommends: false
  failed_when: false # nodes compute the same parity without it

- name: Set the options of the service
  ansible.builtin.lineinfile:
    path: /etc/default/ashlar
    regexp: ^ASHLAR_OPTIONS=
    line: ASHLAR_OPTIONS={{ ashlar_run_options | to_json }}
  register: ashlar_node_options
  when: not (ansible_check_mode and ashlar_node_copy is changed)

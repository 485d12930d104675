---
- name: Install nvme-cli
  ansible.builtin.apt:
    name: nvme-cli
    install_recommends: false

- name: Load nvme-tcp at boot
  ansible.builtin.copy:
    content: |
      nvme-tcp
    dest: /etc/modules-load.d/ashlar.conf
    mode: "0644"

- name: Name each portal as a discovery controller
  ansible.builtin.blockinfile:
    path: /etc/nvme/discovery.conf
    create: true
    mode: "0644"
    marker: "# {mark} Ashlar {{ cluster.cluster }}"
    block: |
      {% for portal in portals %}
      {% set address, port = portal.rsplit(':', 1) %}
      -t tcp -a {{ address.strip('[]') }} -s {{ port }} --keep-alive-tmo=5 --reconnect-delay=2 --ctrl-loss-tmo=600
      {% endfor %}

- name: Attach the volumes
  when: ashlar_host_attach and not ansible_check_mode
  block:
    - name: Load nvme-tcp
      ansible.builtin.command:
        cmd: modprobe nvme-tcp
        creates: /sys/module/nvme_tcp

    - name: Connect at boot
      ansible.builtin.systemd:
        name: nvmf-autoconnect
        enabled: true

    - name: List the connections
      ansible.builtin.command: nvme list-subsys
      register: ashlar_host_subsystems
      changed_when: false

    - name: Connect to each portal
      ansible.builtin.command: nvme connect-all
      changed_when: true
      when: >-
        portals | map('regex_replace', '^\[?(.*?)\]?:[0-9]+$', 'traddr=\1,')
        | reject('in', ashlar_host_subsystems.stdout) | list | length > 0

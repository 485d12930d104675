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

# Discovery connects to all portals of all nodes. With a pattern, a unit connects to the selected ones instead.
- name: Name each portal as a discovery controller
  ansible.builtin.blockinfile:
    path: /etc/nvme/discovery.conf
    state: "{{ 'absent' if ashlar_host_portal_pattern else 'present' }}"
    create: true
    mode: "0644"
    marker: "# {mark} Ashlar {{ cluster.cluster }}"
    block: |
      {% for portal in portals %}
      {% set address, port = portal.rsplit(':', 1) %}
      -t tcp -a {{ address.strip('[]') }} -s {{ port }} {{ ashlar_host_nvme_options }}
      {% endfor %}

- name: Write the unit that connects to the selected portals
  ansible.builtin.template:
    src: nvme.service.j2
    dest: /etc/systemd/system/{{ ashlar_host_nvme_unit }}
    mode: "0644"
  when: ashlar_host_portal_pattern | length > 0

- name: Remove that unit if all portals are used
  ansible.builtin.file:
    path: /etc/systemd/system/{{ item }}{{ ashlar_host_nvme_unit }}
    state: absent
  loop: [multi-user.target.wants/, ""]
  when: ashlar_host_portal_pattern | length == 0

- name: Attach the volumes
  when: ashlar_host_attach | bool and not ansible_check_mode
  block:
    - name: Load nvme-tcp
      ansible.builtin.command:
        cmd: modprobe nvme-tcp
        creates: /sys/module/nvme_tcp

    - name: Connect at boot
      ansible.builtin.systemd:
        name: "{{ ashlar_host_nvme_unit if ashlar_host_portal_pattern else 'nvmf-autoconnect' }}"
        enabled: true
        daemon_reload: true

    - name: List the connections
      ansible.builtin.command: nvme list-subsys
      register: ashlar_host_subsystems
      changed_when: false

    - name: Connect to each portal
      ansible.builtin.command: nvme connect-all
      changed_when: true
      when: ashlar_host_nvme_missing | length > 0 and ashlar_host_portal_pattern | length == 0

    - name: Connect to the selected portals
      when: ashlar_host_portal_pattern | length > 0
      block:
        - name: Run the unit
          ansible.builtin.systemd:
            name: "{{ ashlar_host_nvme_unit }}"
            state: started
          when: ashlar_host_nvme_missing | length > 0

        - name: List the connections again
          ansible.builtin.command: nvme list-subsys
          register: ashlar_host_subsystems
          changed_when: false

        - name: Check that every selected portal is connected
          ansible.builtin.assert:
            that: ashlar_host_nvme_missing | length == 0
            fail_msg: There is no path with {{ ashlar_host_nvme_missing | join(' ') }} see 'journalctl -u {{ ashlar_host_nvme_unit }}'.
            quiet: true

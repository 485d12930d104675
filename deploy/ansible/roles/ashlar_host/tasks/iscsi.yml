---
- name: Install open-iscsi and multipath-tools
  ansible.builtin.import_role:
    name: ashlar_packages
  vars:
    ashlar_packages_apt: [open-iscsi, multipath-tools]
    ashlar_packages_dnf: [iscsi-initiator-utils, device-mapper-multipath]

- name: Configure them
  when: not (ansible_check_mode and ashlar_packages_changed)
  block:
    - name: Create multipath.conf, without which Red Hat's multipathd ignores all disks
      ansible.builtin.command:
        cmd: mpathconf --enable
        creates: /etc/multipath.conf
      when: ashlar_packages_manager == 'dnf'

    - name: Keep Debian from replacing the initiator name when iscsid starts
      ansible.builtin.lineinfile:
        path: /etc/iscsi/initiatorname.iscsi
        regexp: ^GenerateName=yes
        state: absent

    # The cluster takes a logout as evidence that no volume is mounted.
    - name: Make iscsid refuse a logout under a mounted volume, from its next start on
      ansible.builtin.lineinfile:
        path: /etc/iscsi/iscsid.conf
        regexp: ^\s*iscsid\.safe_logout
        line: iscsid.safe_logout = Yes
        create: true
        mode: "0600"

    - name: Look for the initiator name
      ansible.builtin.command: grep -qs '^[[:space:]]*InitiatorName=[^[:space:]]' /etc/iscsi/initiatorname.iscsi
      register: ashlar_host_has_name
      changed_when: false
      failed_when: false
      check_mode: false

    # RHEL 9 creates it at the first start of iscsid, and so do Debian's images.
    - name: Give the initiator a name
      when: ashlar_host_has_name.rc != 0
      block:
        - name: Generate the name
          ansible.builtin.command: iscsi-iname
          register: ashlar_host_new_name
          changed_when: false
          check_mode: false

        - name: Write the name
          ansible.builtin.lineinfile:
            path: /etc/iscsi/initiatorname.iscsi
            regexp: ^\s*InitiatorName=
            line: InitiatorName={{ ashlar_host_new_name.stdout }}
            create: true
            mode: "0644"

        - name: Show the name
          ansible.builtin.debug:
            msg: Add {{ ashlar_host_new_name.stdout }} to ashlar_initiators, and run install.yml again.
          when: not ansible_check_mode

    - name: Make the directory for multipath's drop-ins
      ansible.builtin.file:
        path: /etc/multipath/conf.d
        state: directory
        mode: "0755"

    - name: Configure multipath for Ashlar's volumes
      ansible.builtin.copy:
        src: multipath.conf
        dest: /etc/multipath/conf.d/ashlar.conf
        mode: "0644"
      notify: Reload multipathd

    - name: Have multipath claim Ashlar's volumes
      ansible.builtin.copy:
        src: 59-ashlar.rules
        dest: /etc/udev/rules.d/59-ashlar.rules
        mode: "0644"

    # A record for each portal, so that the settings do not apply to other targets.
    # Not the script module: Ansible prints its arguments at -vvv, despite no_log, and it has no standard input.
    - name: Configure a path to each portal
      ansible.builtin.command:
        argv:
          - sh
          - -c
          - "{{ lookup('file', 'configure-iscsi-path') }}"
          - configure-iscsi-path
          - "{{ cluster.target }}"
          - "{{ item }}"
          - "{{ 'check' if ansible_check_mode else 'apply' }}"
        stdin: "{{ ashlar_host_chap_secret | default('', true) }}\n"
      loop: "{{ portals }}"
      register: ashlar_host_record
      changed_when: "'changed' in ashlar_host_record.stdout"
      failed_when: false
      check_mode: false
      no_log: "{{ ashlar_host_chap_secret is defined }}"

    # A separate task, since no_log hides the reason.
    - name: Stop if a path could not be configured
      ansible.builtin.fail:
        msg: >-
          iscsiadm could not configure the path to {{ failure.item }} (exit code {{ failure.rc }}):
          {{ failure.stderr | default('') | replace(ashlar_host_chap_secret | default('SECRET', true) | string, 'SECRET') }}
      vars:
        failure: "{{ ashlar_host_record.results | rejectattr('rc', 'eq', 0) | first }}"
      when: ashlar_host_record.results | rejectattr('rc', 'eq', 0) | list | length > 0

    - name: Attach the volumes
      when: ashlar_host_attach | bool
      block:
        - name: Start the services, now and at boot
          ansible.builtin.systemd:
            name: "{{ item }}"
            state: started
            enabled: true
          loop: [iscsid, multipathd]

        - name: Apply the multipath configuration before the first login
          ansible.builtin.meta: flush_handlers

        - name: Log in at boot
          ansible.builtin.systemd:
            name: "{{ 'iscsi' if ashlar_packages_manager == 'dnf' else 'open-iscsi' }}"
            enabled: true

        # 15 is for a session that exists.
        - name: Log in to each portal
          ansible.builtin.command: iscsiadm -m node -T {{ cluster.target | quote }} -p {{ item | quote }} --login
          loop: "{{ portals }}"
          register: ashlar_host_login
          changed_when: "'successful' in ashlar_host_login.stdout"
          failed_when: ashlar_host_login.rc not in [0, 15]

        - name: Look for volumes that were mapped or have grown since
          ansible.builtin.command: iscsiadm -m node -T {{ cluster.target | quote }} --rescan
          changed_when: false

        - name: Make sure that every path is in a multipath map
          ansible.builtin.script: ensure-multipath-maps
          register: ashlar_host_maps
          changed_when: "'changed' in ashlar_host_maps.stdout"

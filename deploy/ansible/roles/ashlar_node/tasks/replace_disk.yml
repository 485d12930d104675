---
- name: Check the variables
  ansible.builtin.import_tasks: check_variables.yml
  vars:
    ashlar_node_needs_disks: true

- name: Check the arguments
  ansible.builtin.assert:
    that:
      - node | default('') == inventory_hostname
      - ashlar_disks | selectattr('path', 'equalto', path | default('')) | selectattr('device', 'defined') | length == 1
    fail_msg: Name one node and one of its ashlar_disks, with -e node=NAME -e path=MOUNT_POINT.
    quiet: true

- name: Replace the disk
  vars:
    disk: "{{ ashlar_disks | selectattr('path', 'equalto', path) | first }}"
  block:
    - name: Find out what the new disk holds
      ansible.builtin.import_tasks: inspect_disk.yml

    # From the node's own file, since the node may be down.
    - name: Read which device was at {{ path }}
      ansible.builtin.slurp:
        src: /var/lib/ashlar/devices
      register: ashlar_node_devices

    - name: Note its id
      ansible.builtin.set_fact:
        ashlar_node_old_ids: >-
          {{ ashlar_node_devices.content | b64decode | regex_findall('(?m)^(\S+) ' + path | regex_escape + '$') }}

    - name: Check that there is something to replace
      ansible.builtin.assert:
        that: ashlar_node_old_ids | length == 1 and ashlar_node_disk_kind != 'ashlar'
        fail_msg: >-
          The node must have had a disk at {{ path }}, and {{ disk.device }} must be a new disk, not one of Ashlar's.
          Name the new device in ashlar_disks; to reuse an old disk, run wipefs --all on it first.
        quiet: true

    - name: Read the status from another node
      ansible.builtin.command: ashlar status --local -o json
      delegate_to: "{{ groups['ashlar_nodes'] | reject('equalto', inventory_hostname) | first }}"
      register: ashlar_node_seen
      changed_when: false
      check_mode: false

    - name: Check that the other nodes have all the data
      ansible.builtin.assert:
        that:
          - status.placementGroups.unavailable == 0
          - status.nodes | rejectattr('id', 'equalto', ashlar_node_id | int) | rejectattr('up') | length == 0
          - status.pools | map(attribute='replicas') | min > 1
          - status.health == 'HEALTHY' or not own.up or own.devices | map(attribute='failure', default='') | select | list | length > 0
        fail_msg: >-
          The old disk may hold the only current copy of some data. Wait until 'ashlar status' shows no other problem
          than this disk, and no pool has a single replica.
        quiet: true
      vars:
        status: "{{ ashlar_node_seen.stdout | from_json }}"
        own: "{{ status.nodes | selectattr('id', 'equalto', ashlar_node_id | int) | first }}"

    - name: Swap the disks
      when: not ansible_check_mode
      block:
        - name: Wait until the cluster can do without the node
          ansible.builtin.import_tasks: ok_to_stop.yml
          when: >-
            (ashlar_node_seen.stdout | from_json).nodes | selectattr('id', 'equalto', ashlar_node_id | int)
            | selectattr('up') | length > 0

        - name: Stop the node
          ansible.builtin.systemd:
            name: ashlar
            state: stopped

        - name: Unmount the old disk
          ansible.posix.mount:
            path: "{{ path }}"
            state: unmounted

        - name: Format and mount the new disk
          ansible.builtin.import_tasks: disk.yml

        - name: Give it to the node's user
          ansible.builtin.file:
            path: "{{ path }}"
            owner: ashlar
            mode: "0750"

        - name: Tell the node that the old disk is gone for good
          ansible.builtin.copy:
            content: ""
            dest: "{{ path }}/replaces-{{ ashlar_node_old_ids[0] }}"
            owner: ashlar
            mode: "0640"

        - name: Start the node
          ansible.builtin.systemd:
            name: ashlar
            state: started
            daemon_reload: true

        - name: Wait until its replicas are rebuilt
          ansible.builtin.import_tasks: health.yml

---
# Steps 1 and 2 of "Every system disk is lost" in docs/recovery.md. Formats nothing.
- name: Refuse a reinstalled witness
  ansible.builtin.assert:
    that: not ashlar_witness | bool
    fail_msg: This witness has lost its Raft log. Add {{ ashlar_node_id }} to 'lost', and rejoin it after the recovery.
    quiet: true

- name: Check that there is a package
  ansible.builtin.import_tasks: check_package.yml

- name: Check that the disks are former ones
  ansible.builtin.import_tasks: check_disks.yml
  vars:
    ashlar_node_is_recovering: true

- name: Install the package
  ansible.builtin.import_tasks: package.yml

- name: Mount the disks
  ansible.builtin.include_tasks: recover_disk.yml
  loop: "{{ ashlar_node_devices_declared }}"
  loop_control:
    loop_var: disk

- name: Take the configuration from a disk
  when: not ashlar_node_file.stat.exists
  block:
    - name: Look for its copies
      ansible.builtin.find:
        paths: "{{ ashlar_node_data_disks | map(attribute='path') | map('regex_replace', '$', '/control-state') | list }}"
        patterns: node.yaml
      register: ashlar_node_copies

    - name: Check that there is a copy
      ansible.builtin.assert:
        that: ashlar_node_copies.matched > 0
        fail_msg: No data disk has control-state/node.yaml. Mount the disks, restore /etc/ashlar, or add {{ ashlar_node_id }} to 'lost'.
        quiet: true

    - name: Install the newest copy
      ansible.builtin.copy:
        src: "{{ (ashlar_node_copies.files | sort(attribute='mtime') | last).path }}"
        remote_src: true
        dest: /etc/ashlar/node.yaml
        owner: root
        group: root
        mode: "0644"

- name: Read the node's configuration
  ansible.builtin.import_tasks: read_configuration.yml

- name: Check that it is this node's
  ansible.builtin.assert:
    that: found | int == ashlar_node_id | int
    fail_msg: /etc/ashlar/node.yaml is that of node {{ found }}. Correct ashlar_node_id, or delete that file and attach this node's disks.
    quiet: true
  vars:
    found: "{{ (ashlar_node_text.content | b64decode | from_yaml).node }}"

- name: Leave out the disks that the inventory no longer has
  ansible.builtin.import_tasks: settings.yml

- name: Check the transport, and install its libraries
  ansible.builtin.import_tasks: prepare_transport.yml

- name: Check the addresses for NVMe over RDMA, and install its libraries
  ansible.builtin.include_tasks: prepare_rdma_portals.yml
  when: ashlar_node_rdma_addresses | length > 0

- name: Restore the owners of the node's files, and the unit's mount dependencies
  ansible.builtin.command: ashlar node rejoin
  changed_when: true

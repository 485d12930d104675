---
# Fails if "disk" may not be formatted or mounted. Sets ashlar_node_disk_kind and ashlar_node_mounted.
- name: Find out what the disk holds
  ansible.builtin.import_tasks: inspect_disk.yml

- name: Find out what is mounted at {{ disk.path }}
  ansible.builtin.command: findmnt --noheadings --output SOURCE --mountpoint {{ disk.path | quote }}
  register: ashlar_node_mounted
  changed_when: false
  check_mode: false
  failed_when: ashlar_node_mounted.rc not in [0, 1]

- name: Resolve {{ disk.device }}
  ansible.builtin.command: realpath {{ disk.device | quote }}
  register: ashlar_node_device
  changed_when: false
  check_mode: false

- name: Refuse a mount point that has another disk
  ansible.builtin.assert:
    that: ashlar_node_mounted.rc != 0 or ashlar_node_mounted.stdout in [ashlar_node_device.stdout, disk.device]
    fail_msg: >-
      {{ disk.path }} has {{ ashlar_node_mounted.stdout }} mounted, not {{ disk.device }}. Correct ashlar_disks,
      or run replace-disk.yml.
    quiet: true

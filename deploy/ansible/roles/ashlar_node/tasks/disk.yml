---
# Formats "disk" unless this role has done that before, and mounts it.
- name: Check the disk and its mount point
  ansible.builtin.import_tasks: check_disk.yml

- name: Create the mount point
  ansible.builtin.import_tasks: directory.yml

- name: Erase the signatures on {{ disk.device }}
  ansible.builtin.command: wipefs --all {{ disk.device | quote }}
  changed_when: true
  when: ashlar_node_disk_kind not in ['ashlar', 'blank']

- name: Format {{ disk.device }}
  ansible.builtin.command: mkfs.ext4 -q -m 0 -L ashlar {{ disk.device | quote }}
  changed_when: true
  when: ashlar_node_disk_kind != 'ashlar'

- name: Report a disk that would be formatted
  ansible.builtin.debug:
    msg: "{{ disk.device }} would be formatted, and mounted at {{ disk.path }}."
  changed_when: true
  when: ansible_check_mode and ashlar_node_disk_kind != 'ashlar'

- name: Mount the file system
  ansible.builtin.import_tasks: mount.yml
  when: ashlar_node_disk_kind == 'ashlar' or not ansible_check_mode

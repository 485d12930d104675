---
# Mounts "disk", which check_disks.yml has found to be a former one.
- name: Check the disk and its mount point
  ansible.builtin.import_tasks: check_disk.yml

- name: Create the mount point
  ansible.builtin.import_tasks: directory.yml

- name: Mount the file system
  ansible.builtin.import_tasks: mount.yml

---
# Mounts the file system of "disk", after check_disk.yml.
- name: Read the UUID of {{ disk.device }}
  ansible.builtin.command: blkid --probe --output value --match-tag UUID {{ disk.device | quote }}
  register: ashlar_node_uuid
  changed_when: false
  check_mode: false

# Without "discard", which delays fsyncs; fstrim.timer discards free space once a week.
- name: Mount {{ disk.path }}
  ansible.posix.mount:
    src: UUID={{ ashlar_node_uuid.stdout }}
    path: "{{ disk.path }}"
    fstype: ext4
    opts: noatime,nofail
    state: "{{ 'present' if ashlar_node_mounted.rc == 0 else 'mounted' }}"

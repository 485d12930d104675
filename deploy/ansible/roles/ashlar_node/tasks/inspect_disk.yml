---
# Sets ashlar_node_disk_kind for "disk", and fails if it holds something that may not be erased.
- name: Inspect {{ disk.device }}
  ansible.builtin.script: inspect-disk {{ disk.device | quote }}
  register: ashlar_node_inspection
  changed_when: false
  check_mode: false

- name: Note what is on {{ disk.device }}
  ansible.builtin.set_fact:
    ashlar_node_disk_kind: "{{ ashlar_node_inspection.stdout_lines[-1] | trim }}"

- name: Refuse to recover from a disk that the role has not formatted
  ansible.builtin.assert:
    that: ashlar_node_disk_kind == 'ashlar'
    fail_msg: >-
      {{ disk.device }} is not a former disk of this node ({{ ashlar_node_disk_kind }}), and a recovery formats nothing.
      Correct or remove its entry in ashlar_disks, or add {{ ashlar_node_id }} to 'lost' if the server has lost all its disks.
    quiet: true
  when: ashlar_node_is_recovering | default(false)

- name: Refuse to format a disk that holds data
  ansible.builtin.assert:
    that: ashlar_node_disk_kind in ['ashlar', 'blank'] or disk.device in ashlar_node_erasable
    fail_msg: >-
      {{ disk.device }} holds {{ ashlar_node_disk_kind }}. To destroy that, run again with
      -e ashlar_erase_devices={{ disk.device }} and --limit {{ inventory_hostname }}.
    quiet: true

---
# Changes nothing, so that a mistake in one entry of ashlar_disks leaves all disks as they are.
- name: Check each disk and its mount point
  ansible.builtin.include_tasks: check_disk.yml
  loop: "{{ ashlar_node_devices_declared }}"
  loop_control:
    loop_var: disk

- name: Check the disks together
  when: ashlar_node_devices_declared | length > 0
  block:
    - name: Resolve the devices
      ansible.builtin.command:
        argv: "{{ ['realpath'] + ashlar_node_devices_declared | map(attribute='device') | list }}"
      register: ashlar_node_resolved
      changed_when: false
      check_mode: false

    - name: Refuse a device that is listed twice
      ansible.builtin.assert:
        that: ashlar_node_resolved.stdout_lines | unique(case_sensitive=true) | length == ashlar_node_devices_declared | length
        fail_msg: ashlar_disks names one device twice; its entries resolve to {{ ashlar_node_resolved.stdout_lines | join(', ') }}.
        quiet: true

    - name: Look for files that a mount would hide
      ansible.builtin.shell: >-
        for path in {{ ashlar_node_devices_declared | map(attribute='path') | map('quote') | join(' ') }}; do
        [ ! -e "$path" ] || mountpoint -q "$path" || [ -z "$(ls -A "$path")" ] || echo "$path"; done
      register: ashlar_node_occupied
      changed_when: false
      check_mode: false

    - name: Refuse a mount point that is not empty
      ansible.builtin.assert:
        that: ashlar_node_occupied.stdout_lines | length == 0
        fail_msg: A disk would hide the files in {{ ashlar_node_occupied.stdout_lines | join(', ') }}. Move them, or correct ashlar_disks.
        quiet: true

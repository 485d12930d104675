---
# Begins this node's maintenance. Before format version 6 there is none, so the stop is only checked.
- name: End a maintenance that an interrupted run has left
  ansible.builtin.import_tasks: end_maintenance.yml

- name: Wait until the cluster can do without this node
  ansible.builtin.import_tasks: ok_to_stop.yml

- name: Reserve the stop
  when: >-
    not ansible_check_mode and not ashlar_node_is_too_small
    and (ashlar_node_layout.stdout | from_json).formats.version | default(1) >= 6
  block:
    - name: Begin the maintenance
      ansible.builtin.command: >-
        ashlar node maintenance begin {{ ashlar_node_id | int }} --for {{ ashlar_maintenance_timeout | int }}s --local -o json
        {{ '--allow-pause' if ashlar_allow_pause | bool else '' }}
      register: ashlar_node_maintenance
      until: ashlar_node_maintenance.rc == 0
      retries: "{{ ashlar_health_timeout | int // 3 }}"
      delay: 3
      changed_when: true

    - name: Note that this maintenance is a playbook's
      ansible.builtin.copy:
        content: "{{ (ashlar_node_maintenance.stdout | from_json).maintenanceUntil }}"
        dest: "{{ ashlar_node_maintenance_marker }}"
        mode: "0644"

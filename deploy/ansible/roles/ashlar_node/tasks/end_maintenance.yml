---
# Does nothing unless a playbook has begun this node's maintenance.
- name: Look for a playbook's maintenance
  ansible.builtin.stat:
    path: "{{ ashlar_node_maintenance_marker }}"
  register: ashlar_node_in_maintenance

- name: End it
  when: ashlar_node_in_maintenance.stat.exists and not ansible_check_mode
  block:
    - name: Make sure that the node runs
      ansible.builtin.systemd:
        name: ashlar
        state: started

    - name: Wait for its catch-up and its hosts' paths, and end the maintenance
      ansible.builtin.command: ashlar node maintenance end {{ ashlar_node_id | int }} --wait 27s --local
      register: ashlar_node_maintenance
      until: ashlar_node_maintenance.rc == 0
      retries: "{{ ashlar_health_timeout | int // 30 + 1 }}"
      delay: 3
      changed_when: true

    - name: Note that the maintenance has ended
      ansible.builtin.file:
        path: "{{ ashlar_node_maintenance_marker }}"
        state: absent

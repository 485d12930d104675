---
# Does nothing unless a playbook has begun this node's maintenance. After its expiry, a maintenance is someone else's.
- name: Look for a playbook's maintenance
  ansible.builtin.shell: >-
    test -s {{ ashlar_node_maintenance_marker }} && test "$(date -f {{ ashlar_node_maintenance_marker }} +%s)" -gt "$(date +%s)"
  register: ashlar_node_in_maintenance
  failed_when: false
  changed_when: false
  check_mode: false

- name: End it
  when: ashlar_node_in_maintenance.rc == 0 and not ansible_check_mode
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

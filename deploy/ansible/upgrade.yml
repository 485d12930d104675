---
# Brings the nodes to ashlar_package, newer or older, one at a time, and stops at the first one after which the
# cluster does not become healthy. Safe to run again. It never runs 'upgrade finalize'. See docs/upgrade.md.
- name: Check the package and the cluster
  hosts: ashlar_nodes
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the package and the cluster, and resume an interrupted run
      ansible.builtin.import_role:
        name: ashlar_node
        tasks_from: upgrade_prepare

- name: Upgrade the nodes, one at a time or in a full stop
  hosts: ashlar_nodes
  become: true
  gather_facts: false
  any_errors_fatal: true
  serial: "{{ '100%' if ashlar_full_stop | default(false) | bool else 1 }}"
  tasks:
    - name: Upgrade the node
      ansible.builtin.include_role:
        name: ashlar_node
        tasks_from: upgrade
      when: ashlar_node_outdated and not ansible_check_mode

- name: Report the result
  hosts: ashlar_nodes
  become: true
  gather_facts: false
  tasks:
    - name: Read the versions
      ansible.builtin.command: ashlar upgrade status --local
      register: ashlar_upgrade_status
      changed_when: false
      when: inventory_hostname == ansible_play_hosts_all[0]

    - name: Show the versions, and whether there is an upgrade to finalize
      ansible.builtin.debug:
        msg: "{{ ashlar_upgrade_status.stdout_lines }}"
      when: ashlar_upgrade_status is not skipped

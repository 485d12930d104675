---
# Runs on all nodes together. After an interruption, a second run continues.
- name: Check the variables
  ansible.builtin.import_tasks: check_variables.yml
  vars:
    ashlar_node_needs_disks: true

- name: Check that all nodes take part
  ansible.builtin.assert:
    that:
      - ansible_play_hosts_all | sort == groups['ashlar_nodes'] | sort
      - not ansible_check_mode
    fail_msg: Run this without --limit and --check. It recovers nothing without -e confirm=true.
    quiet: true

- name: Look for a configuration
  ansible.builtin.stat:
    path: /etc/ashlar/node.yaml
  register: ashlar_node_file
  ignore_unreachable: true
  any_errors_fatal: false
  when: ashlar_node_id | string not in ashlar_node_lost

- name: Check that a server answers
  ansible.builtin.assert:
    that: ashlar_node_servers | map('extract', hostvars, 'ashlar_node_file') | selectattr('stat', 'defined') | list | length > 0
    fail_msg: A recovery needs a server that answers, and that is not in 'lost'.
    quiet: true

- name: Leave out the nodes that are lost or do not answer
  ansible.builtin.meta: end_host
  when: ashlar_node_file.stat is not defined

- name: Read the node's configuration
  ansible.builtin.include_tasks: read_configuration.yml
  when: ashlar_node_file.stat.exists

- name: Find out whether the node has run on this system disk
  ansible.builtin.stat:
    path: "{{ (ashlar_node_text.content | b64decode | from_yaml).metadataDirectory }}/lock"
    get_checksum: false
  register: ashlar_node_lock
  when: ashlar_node_file.stat.exists

- name: Restore a reinstalled server
  ansible.builtin.include_tasks: recover_system.yml
  when: not ashlar_node_lock.stat.exists | default(false)

- name: Restore the credentials, and start the nodes
  ansible.builtin.import_tasks: recover_credentials.yml

- name: Recover on one server
  when: inventory_hostname == ashlar_node_source
  block:
    - name: Create a file for the state export
      ansible.builtin.tempfile:
        suffix: .backup
      register: ashlar_node_backup_copy
      when: backup is defined

    - name: Copy the state export
      ansible.builtin.copy:
        src: "{{ backup }}"
        dest: "{{ ashlar_node_backup_copy.path }}"
        mode: "0600"
      when: backup is defined

    - name: Run 'ashlar recovery start'
      ansible.builtin.command:
        argv: "{{ ashlar_node_recovery_command }}"
      register: ashlar_node_recovery
      changed_when: "'--yes' in ashlar_node_recovery_command"
      failed_when: false

    - name: Show the report
      ansible.builtin.debug:
        msg: "{{ ashlar_node_recovery.stdout_lines }}"
  always:
    - name: Delete the copy of the state export
      ansible.builtin.file:
        path: "{{ ashlar_node_backup_copy.path }}"
        state: absent
      when: ashlar_node_backup_copy.path is defined

- name: Show why the recovery was refused
  ansible.builtin.assert:
    that: ashlar_node_recovery.rc == 0
    fail_msg: "{{ ashlar_node_recovery.stderr_lines + [hint] }}"
    quiet: true
  vars:
    hint: Give options as variables, such as -e lost=2,3 or -e accept_old_state=true.
  when: inventory_hostname == ashlar_node_source

- name: Ask for confirmation
  ansible.builtin.debug:
    msg: Nothing was recovered. If you accept the report, run this again with -e confirm=true.
  when: inventory_hostname == ashlar_node_source and not confirm | default(false) | bool

- name: Wait until the node has a leader
  ansible.builtin.command: ashlar status --local -o json
  register: ashlar_node_status
  until: ashlar_node_status.stdout | length > 0 and (ashlar_node_status.stdout | from_json).inTouch | default(false)
  retries: "{{ ashlar_health_timeout | int // 3 }}"
  delay: 3
  changed_when: false
  when: confirm | default(false) | bool

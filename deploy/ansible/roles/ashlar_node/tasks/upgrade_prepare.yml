---
# Sets ashlar_node_outdated. Stops no node that is running.
- name: Check the variables
  ansible.builtin.import_tasks: check_variables.yml

- name: Check that there is a package
  ansible.builtin.import_tasks: check_package.yml

- name: Copy the package
  ansible.builtin.copy:
    src: "{{ ashlar_package }}"
    dest: "{{ ashlar_node_package_copy }}"
    mode: "0644"
  check_mode: false

# Reading the whole archive finds a truncated one while the node still runs.
- name: Read its version and its format versions
  ansible.builtin.script: describe-package {{ ashlar_node_package_copy }}
  register: ashlar_node_fields
  changed_when: false
  check_mode: false

- name: Ask the node for the cluster's status
  ansible.builtin.command: ashlar status --local -o json
  register: ashlar_node_before
  changed_when: false
  failed_when: false
  check_mode: false

- name: Look for an interrupted upgrade of this node
  ansible.builtin.stat:
    path: "{{ ashlar_node_upgrade_marker }}"
  register: ashlar_node_interrupted

- name: Note what the node runs, and what it is to run
  ansible.builtin.set_fact:
    ashlar_node_target: "{{ fields }}"
    ashlar_node_cluster: "{{ status }}"
    ashlar_node_outdated: "{{ running != fields.Version or ashlar_node_interrupted.stat.exists }}"
  vars:
    fields: "{{ ashlar_node_fields.stdout | from_yaml }}"
    status: "{{ ashlar_node_before.stdout | from_json if ashlar_node_before.rc == 0 else {} }}"
    running: >-
      {{ status.nodes | default([]) | selectattr('id', 'equalto', ashlar_node_id | int) | selectattr('up')
         | map(attribute='build.software', default='') | first | default('') }}

- name: Check that the package can run in this cluster
  ansible.builtin.assert:
    that:
      - ashlar_node_target.Package == 'ashlar'
      - supported | length == 2
      - supported[0] | int <= active | int <= supported[1] | int
    fail_msg: >-
      The cluster uses format version {{ active }}, and this package supports {{ supported | join(' to ') or 'none' }}.
      There is no downgrade after 'ashlar upgrade finalize', and an upgrade cannot skip the active version.
    quiet: true
  vars:
    supported: "{{ (ashlar_node_target['Ashlar-Formats'] | default('') | string).split() }}"
    active: "{{ ashlar_node_cluster.formats.version | default(1) }}"
  when: ashlar_node_cluster | length > 0

# A package serves hosts in its two newest format versions. The first releases report no builds.
- name: Check that the running release can be upgraded node by node
  ansible.builtin.assert:
    that: ashlar_node_cluster.nodes | map(attribute='build.newestFormat', default=1) | select('lt', previous | int) | list | length == 0
    fail_msg: >-
      Some nodes run a release that is older than the one before this package, so all nodes must stop once.
      Run this again with -e ashlar_full_stop=true; hosts lose all paths meanwhile, and there is no downgrade.
    quiet: true
  vars:
    previous: "{{ (ashlar_node_target['Ashlar-Formats'] | string).split() | last | int - 1 }}"
  when: ashlar_node_cluster | length > 0 and not ashlar_full_stop | bool

- name: Check that a full stop includes every node
  ansible.builtin.assert:
    that: ansible_play_hosts_all | length == groups['ashlar_nodes'] | length
    fail_msg: A full stop is for all nodes; leave out --limit.
    quiet: true
  when: ashlar_full_stop | bool

- name: Check that the cluster serves hosts while a node is stopped
  ansible.builtin.assert:
    that: not ashlar_node_is_too_small
    fail_msg: "{{ ashlar_node_pause_refusal }}"
    quiet: true
  vars:
    ashlar_node_layout: "{{ ashlar_node_before }}"
  when: >-
    ashlar_node_cluster.inTouch | default(false) and ashlar_node_outdated
    and not (ashlar_full_stop | bool or ashlar_allow_pause | bool)

- name: Resume an interrupted run, and check the cluster's health
  when: not ashlar_full_stop | bool
  block:
    - name: Ask whether the node is running
      ansible.builtin.command: systemctl show --property ActiveState --value ashlar # noqa: command-instead-of-module
      register: ashlar_node_unit
      changed_when: false
      when: ashlar_node_interrupted.stat.exists

    # The cluster cannot become healthy without it, and loses nothing by its restart.
    - name: Finish with the node that an earlier run left stopped
      ansible.builtin.include_tasks: upgrade_install.yml
      when: ashlar_node_unit is not skipped and ashlar_node_unit.stdout != 'active'

    - name: Check that the cluster is healthy
      ansible.builtin.import_tasks: upgrade_health.yml
      vars:
        ashlar_node_wait: "{{ ashlar_health_timeout if resumes else ashlar_upgrade_check_timeout }}"
        resumes: "{{ ansible_play_hosts | map('extract', hostvars, ['ashlar_node_interrupted', 'stat', 'exists']) | select | list | length > 0 }}"

    - name: End a maintenance that an interrupted run has left
      ansible.builtin.import_tasks: end_maintenance.yml

- name: Report a node that would be upgraded
  ansible.builtin.debug:
    msg: Would install {{ ashlar_node_target.Version }}, and restart the node.
  changed_when: true
  when: ansible_check_mode and ashlar_node_outdated

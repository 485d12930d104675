---
# Waits until a node can be stopped without interrupting I/O. By default that is this node, for a restart.
- name: Read the voters and the pools
  ansible.builtin.command: ashlar status --local -o json
  register: ashlar_node_layout
  changed_when: false
  check_mode: false

- name: Ask the cluster
  vars:
    stopped: "{{ ashlar_node_to_stop | default(ashlar_node_id) }}"
    layout: "{{ ashlar_node_layout.stdout | from_json }}"
    voters: "{{ layout.nodes | selectattr('voter') | list }}"
    # Every restart pauses the I/O of such a cluster, so the answer would never be yes.
    is_too_small: >-
      {{ ashlar_node_is_restarted | default(true) and (voters | length < 3
         or layout.pools | map(attribute='replicas') | zip(layout.pools | map(attribute='inSyncMin'))
            | map('unique') | map('length') | select('equalto', 1) | list | length > 0) }}
    # The installed command, or the running node, is of a release without ok-to-stop.
    unsupported: there is no command 'ashlar node ok-to-stop'|there is nothing at /v1/ok-to-stop
  when: not is_too_small
  block:
    - name: Wait until the node is ok to stop
      ansible.builtin.command: ashlar node ok-to-stop {{ stopped | int }} --local
      register: ashlar_node_verdict
      until: ashlar_node_verdict.rc == 0 or ashlar_node_verdict.stderr is search(unsupported)
      retries: "{{ ashlar_health_timeout | int // 3 }}"
      delay: 3
      changed_when: false
      failed_when: ashlar_node_verdict.rc != 0 and ashlar_node_verdict.stderr is not search(unsupported)
      check_mode: false

    - name: Check the majority from the status, for an earlier release
      ansible.builtin.assert:
        that: 2 * voters | selectattr('inTouch') | rejectattr('id', 'equalto', stopped | int) | list | length > voters | length
        fail_msg: Stopping node {{ stopped }} would leave no majority of the voters. Start those that 'ashlar status' shows as down.
        quiet: true
      when: ashlar_node_verdict.rc != 0

---
# Runs "ashlar check" on the new servers of the play, or with ashlar_node_examines_all on all of its servers. The other
# nodes check their links to those. One server starts all commands, since there may be more nodes than forks.
- name: Describe the server for 'ashlar check'
  ansible.builtin.set_fact:
    ashlar_node_is_examined: "{{ ashlar_node_examines_all or not ashlar_node_file.stat.exists }}"
    ashlar_node_check_arguments: >-
      {{ [] if ashlar_node_file.stat.exists else
         ['--address', ashlar_address]
         + (['--witness'] if ashlar_witness | bool else ashlar_host_addresses | map('regex_replace', '^', '--host-address=') | list)
         + ashlar_node_indexes.values() | map('regex_replace', '^', '--index=') | list
         + ashlar_node_data_disks | map(attribute='path') | map('regex_replace', '^', '--data=') | list }}
    ashlar_node_address: "{{ ashlar_address }}"

- name: Examine the servers together
  when: inventory_hostname == ansible_play_hosts[0]
  block:
    - name: Put the commands together
      ansible.builtin.set_fact:
        ashlar_node_checks: "{{ lookup('template', 'check_commands.json.j2', convert_data=false) | from_json }}"

    - name: Start 'ashlar check'
      ansible.builtin.command:
        argv: "{{ item.argv }}"
      async: "{{ ashlar_node_check_seconds }}"
      poll: 0
      delegate_to: "{{ item.server }}"
      loop: "{{ ashlar_node_checks }}"
      loop_control:
        label: "{{ item.server }}"
      register: ashlar_node_check_jobs
      changed_when: false
      ignore_unreachable: true

    - name: Wait for the results
      ansible.builtin.async_status:
        jid: "{{ item.ansible_job_id }}"
      delegate_to: "{{ item.item.server }}"
      loop: "{{ ashlar_node_check_jobs.results | selectattr('ansible_job_id', 'defined') }}"
      loop_control:
        label: "{{ item.item.server }}"
      register: ashlar_node_check_results
      until: ashlar_node_check_results.finished | default(true)
      retries: "{{ ashlar_node_check_seconds | int // 5 }}"
      delay: 5
      changed_when: false
      failed_when: false
      ignore_unreachable: true

    - name: Collect the findings
      ansible.builtin.set_fact:
        ashlar_node_findings: "{{ lookup('template', 'check_findings.j2').splitlines() | map('trim') | select | list }}"

    - name: Report the warnings
      ansible.builtin.debug:
        msg: "{{ ashlar_node_findings | select('match', 'WARNING') | list }}"
      when: ashlar_node_findings | select('match', 'WARNING') | list | length > 0

    - name: Stop at critical findings
      ansible.builtin.assert:
        that: critical | length == 0
        fail_msg: "{{ critical + ['Correct these, or list their codes in ashlar_check_ignore.'] }}"
        quiet: true
      vars:
        critical: "{{ ashlar_node_findings | select('match', 'CRITICAL') | list }}"

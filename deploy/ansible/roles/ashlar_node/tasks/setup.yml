---
# Runs "ashlar cluster init" or "ashlar node join" where there is no configuration.
- name: Look for nodes that are set up, also outside of --limit
  ansible.builtin.stat:
    path: /etc/ashlar/node.yaml
  delegate_to: "{{ item }}"
  loop: "{{ groups['ashlar_nodes'] }}"
  register: ashlar_node_peers
  ignore_unreachable: true
  when: inventory_hostname == ansible_play_hosts[0]

- name: Look for nodes that are running  # noqa: command-instead-of-module
  ansible.builtin.command: systemctl show --property ActiveState --value ashlar
  delegate_to: "{{ item }}"
  loop: "{{ ashlar_node_peers.results | default([]) | selectattr('stat', 'defined') | selectattr('stat.exists') | map(attribute='item') }}"
  register: ashlar_node_units
  changed_when: false
  when: inventory_hostname == ansible_play_hosts[0]

- name: Choose the node through which the others join
  ansible.builtin.set_fact:
    ashlar_node_is_first_run: "{{ configured | length == 0 }}"
    ashlar_node_source: "{{ (running + configured + voters) | first | default('') }}"
    ashlar_node_voters: "{{ voters }}"
    ashlar_node_all_answered: "{{ results | rejectattr('stat', 'defined') | length == 0 }}"
    ashlar_node_arguments: >-
      {{ ['--address', ashlar_address, '--failure-domain', ashlar_failure_domain]
         + ashlar_host_addresses | map('regex_replace', '^', '--host-address=') | list
         + ([] if ashlar_encrypt_data | bool else ['--no-encrypt-data'])
         + ashlar_disks | map(attribute='path') | map('regex_replace', '^', '--data=') | list }}
    ashlar_node_address: "{{ ashlar_address }}"
  vars:
    results: "{{ hostvars[ansible_play_hosts[0]].ashlar_node_peers.results }}"
    configured: "{{ results | selectattr('stat', 'defined') | selectattr('stat.exists') | map(attribute='item') }}"
    running: >-
      {{ hostvars[ansible_play_hosts[0]].ashlar_node_units.results | default([])
         | selectattr('stdout', 'equalto', 'active') | map(attribute='item') }}
    voters: >-
      {{ groups['ashlar_nodes'] | map('extract', hostvars) | selectattr('ashlar_node_id', 'le', ashlar_voter_count | int)
         | sort(attribute='ashlar_node_id') | map(attribute='inventory_hostname') }}

- name: Create the cluster
  when: ashlar_node_is_first_run
  block:
    - name: Check that this is a new cluster, with all its voters
      ansible.builtin.assert:
        that:
          - ashlar_node_all_answered
          - ashlar_node_voters | length == ashlar_voter_count | int
          - ashlar_node_voters is subset(ansible_play_hosts)
        fail_msg: >-
          A new cluster needs every node to be reachable, and the nodes with the ids 1 to {{ ashlar_voter_count }}
          in this run.
        quiet: true

    - name: Set up the first node
      ansible.builtin.command:
        argv: >-
          {{ ['ashlar', 'cluster', 'init', '--voters', addresses | join(',')] + ashlar_node_arguments
             + ([] if ashlar_secure | bool else ['--insecure']) }}
        creates: /etc/ashlar/node.yaml
      vars:
        addresses: "{{ ashlar_node_voters | map('extract', hostvars, 'ashlar_node_address') }}"
      when: inventory_hostname == ashlar_node_source

- name: Read that node's configuration
  ansible.builtin.slurp:
    src: /etc/ashlar/node.yaml
  delegate_to: "{{ ashlar_node_source }}"
  register: ashlar_node_source_text
  when: inventory_hostname == ansible_play_hosts[0]

- name: Note whether the cluster is secure
  ansible.builtin.set_fact:
    ashlar_node_joins_securely: "{{ (text | b64decode | from_yaml).security | default(none) is mapping }}"
  vars:
    text: "{{ hostvars[ansible_play_hosts[0]].ashlar_node_source_text.content }}"

- name: Check the transport against the cluster's security
  ansible.builtin.import_tasks: check_transport.yml
  vars:
    secure: "{{ ashlar_node_joins_securely }}"

- name: Apply ashlar_transport before the first node starts
  ansible.builtin.include_tasks: transport.yml
  when: ashlar_node_is_first_run and inventory_hostname == ashlar_node_source

- name: Start the node that issues the join tokens
  ansible.builtin.systemd:
    name: ashlar
    state: started
    daemon_reload: true
  when: ashlar_node_joins_securely and inventory_hostname == ashlar_node_source

- name: Join the voters
  ansible.builtin.include_tasks: join.yml
  when: not ashlar_node_file.stat.exists and inventory_hostname in ashlar_node_voters

- name: Start the voters
  ansible.builtin.systemd:
    name: ashlar
    state: started
    daemon_reload: true
  when: inventory_hostname in ashlar_node_voters

- name: Wait until the cluster exists
  ansible.builtin.command: ashlar status --local -o json
  register: ashlar_node_status
  until: ashlar_node_status.rc == 0 and (ashlar_node_status.stdout | from_json).pools | length > 0
  changed_when: false
  retries: 90
  delay: 2
  when: inventory_hostname in ashlar_node_voters

- name: Join the other nodes
  ansible.builtin.include_tasks: join.yml
  when: not ashlar_node_file.stat.exists and inventory_hostname not in ashlar_node_voters

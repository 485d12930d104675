---
# Sets the facts that setup.yml needs. Changes nothing.
- name: Look for the other nodes
  ansible.builtin.import_tasks: find_nodes.yml

- name: Look for nodes that are running  # noqa: command-instead-of-module
  ansible.builtin.command: systemctl show --property ActiveState --value ashlar
  delegate_to: "{{ item }}"
  loop: "{{ ashlar_node_peers.results | default([]) | selectattr('stat', 'defined') | selectattr('stat.exists') | map(attribute='item') }}"
  register: ashlar_node_units
  changed_when: false
  check_mode: false
  when: inventory_hostname == ansible_play_hosts[0]

- name: Choose the node through which the others join
  ansible.builtin.set_fact:
    ashlar_node_is_first_run: "{{ configured | length == 0 }}"
    ashlar_node_source: "{{ (running + configured + voters) | select('in', ashlar_node_servers) | first | default('') }}"
    ashlar_node_voters: "{{ voters }}"
    ashlar_node_all_answered: "{{ results | rejectattr('stat', 'defined') | length == 0 }}"
    ashlar_node_arguments: >-
      {{ ['--address', ashlar_address, '--failure-domain', ashlar_failure_domain | string]
         + (['--witness'] if ashlar_witness | bool else ashlar_host_addresses | map('regex_replace', '^', '--host-address=') | list)
         + (['--site', ashlar_site | string] if ashlar_site else [])
         + ashlar_node_classes.items() | map('join', '=') | map('regex_replace', '^', '--device-class=') | list
         + ashlar_node_indexes.items() | map('join', '=') | map('regex_replace', '^', '--index=') | list
         + ([] if ashlar_encrypt_data | bool else ['--no-encrypt-data'])
         + ashlar_node_data_disks | map(attribute='path') | map('regex_replace', '^', '--data=') | list }}
    ashlar_node_address: "{{ ashlar_address }}"
  vars:
    results: "{{ hostvars[ansible_play_hosts[0]].ashlar_node_peers.results }}"
    configured: "{{ results | selectattr('stat', 'defined') | selectattr('stat.exists') | map(attribute='item') }}"
    running: >-
      {{ hostvars[ansible_play_hosts[0]].ashlar_node_units.results | default([])
         | selectattr('stdout', 'equalto', 'active') | map(attribute='item') }}
    voters: >-
      {{ groups['ashlar_nodes'] | map('extract', hostvars) | map(attribute='ashlar_node_id', default=0) | map('int')
         | zip(groups['ashlar_nodes']) | selectattr('0', 'in', range(1, ashlar_voter_count | int + 1)) | sort | map('last') | list }}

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
  when: ashlar_node_is_first_run

- name: Check that the first voters can lose a site
  ansible.builtin.assert:
    that:
      - groups['ashlar_nodes'] | difference(ashlar_node_servers) | difference(ashlar_node_voters) | length == 0
      - ashlar_node_sites | length != 2 or ashlar_node_sites is subset(sites_of_voters)
    fail_msg: Give the witness, and servers of both sites, ids from 1 to {{ ashlar_voter_count }}.
    quiet: true
  vars:
    sites_of_voters: "{{ ashlar_node_voters | map('extract', hostvars) | map(attribute='ashlar_site', default='') | list }}"
  when: ashlar_node_is_first_run

---
# Runs "ashlar cluster init" or "ashlar node join" where there is no configuration.
- name: Set up the first node
  ansible.builtin.command:
    argv: >-
      {{ ['ashlar', 'cluster', 'init', '--voters', addresses | join(',')] + ashlar_node_arguments
         + ([] if ashlar_secure | bool else ['--insecure']) }}
    creates: /etc/ashlar/node.yaml
  vars:
    addresses: "{{ ashlar_node_voters | map('extract', hostvars, 'ashlar_node_address') }}"
  when: ashlar_node_is_first_run and inventory_hostname == ashlar_node_source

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

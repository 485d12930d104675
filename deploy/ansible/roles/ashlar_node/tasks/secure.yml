---
# Runs on all nodes together. After an interruption, a second run continues.
- name: Check the variables
  ansible.builtin.import_tasks: check_variables.yml

- name: Check that all nodes take part
  ansible.builtin.assert:
    that: ansible_play_hosts | sort == groups['ashlar_nodes'] | sort
    fail_msg: Secure and open nodes cannot talk to each other; run this for all nodes, without --limit.
    quiet: true

- name: Read the node's security settings
  ansible.builtin.import_tasks: read_configuration.yml

- name: Check that the node can keep its transport
  ansible.builtin.import_tasks: check_transport.yml
  vars:
    secure: true
    transport: "{{ ashlar_node_transport }}"

# Its configuration may be secure already, if an earlier run ended before the restart.
- name: Find out whether the running node is open
  ansible.builtin.uri:
    url: http://{{ ashlar_node_api }}/v1/status
    use_proxy: false
  register: ashlar_node_open
  failed_when: false
  check_mode: false

- name: Choose the node that issues the credentials
  ansible.builtin.set_fact:
    ashlar_node_has_ca: "{{ secured | length > 0 }}"
    ashlar_node_source: "{{ (secured + ansible_play_hosts) | select('in', ashlar_node_servers) | first }}"
    ashlar_node_needs_restart: "{{ ashlar_node_security | length == 0 or ashlar_node_open.status == 200 }}"
  vars:
    secured: >-
      {{ ansible_play_hosts | map('extract', hostvars) | selectattr('ashlar_node_security')
         | map(attribute='inventory_hostname') | list }}

- name: Check that a server has the CA
  ansible.builtin.assert:
    that: not ashlar_node_has_ca or hostvars[ashlar_node_source].ashlar_node_security | length > 0
    fail_msg: >-
      Only a witness is secure, and it issues no join tokens. Remove 'security' from its /etc/ashlar/node.yaml,
      delete its /etc/ashlar/tls, restart it, and run this again.
    quiet: true

- name: Check the open cluster
  when: not ashlar_node_has_ca and inventory_hostname == ashlar_node_source
  block:
    - name: Wait until the cluster is healthy
      ansible.builtin.import_tasks: health.yml

    - name: Check that the inventory has every node of the cluster
      ansible.builtin.assert:
        that: missing | length == 0
        fail_msg: Nodes {{ missing | join(', ') }} would be cut off; add them to the inventory.
        quiet: true
      vars:
        missing: >-
          {{ (ashlar_node_status.stdout | from_json).nodes | map(attribute='id') | list
             | difference(ansible_play_hosts | map('extract', hostvars, 'ashlar_node_id') | map('int') | list) }}

- name: Report a node that would be secured
  ansible.builtin.debug:
    msg: Would be secured, and restarted.
  changed_when: true
  when: ansible_check_mode and ashlar_node_needs_restart

- name: Secure the first node
  when: not ansible_check_mode and ashlar_node_needs_restart and inventory_hostname == ashlar_node_source
  block:
    - name: Create the CA
      ansible.builtin.command: ashlar cluster secure
      changed_when: true
      when: not ashlar_node_has_ca

    - name: Apply ashlar_encrypt_data to the first node
      ansible.builtin.import_tasks: encryption.yml

    - name: Restart the first node
      ansible.builtin.systemd:
        name: ashlar
        state: restarted

- name: Secure the other nodes
  when: not ansible_check_mode and ashlar_node_needs_restart and inventory_hostname != ashlar_node_source
  block:
    - name: Enroll the node
      ansible.builtin.include_tasks: redeem_token.yml
      vars:
        command: [ashlar, node, enroll]
      when: ashlar_node_security | length == 0

    - name: Apply ashlar_encrypt_data to the other nodes
      ansible.builtin.import_tasks: encryption.yml

    - name: Restart the other nodes at once
      ansible.builtin.systemd:
        name: ashlar
        state: restarted

- name: Wait until the secure cluster is healthy
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode

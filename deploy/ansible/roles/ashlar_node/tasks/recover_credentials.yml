---
# Step 3 of "Every system disk is lost" in docs/recovery.md. Sets ashlar_node_source, and starts the nodes.
- name: Restore the cluster keys where they are missing
  ansible.builtin.copy:
    src: "{{ cluster_keys }}"
    dest: /etc/ashlar/cluster.keys
    force: false
    owner: ashlar
    mode: "0600"
  diff: false
  when: cluster_keys is defined and not ashlar_witness | bool

- name: Look for the CA's certificate
  ansible.builtin.stat:
    path: "{{ ['/etc/ashlar', ashlar_node_security.directory | default('tls'), 'ca.crt'] | path_join }}"
  register: ashlar_node_ca

# The other nodes know the key of a server that has kept its credentials.
- name: Choose the server that issues credentials and runs the recovery
  ansible.builtin.set_fact:
    ashlar_node_source: "{{ (with_ca + servers) | first }}"
    ashlar_node_needs_ca: "{{ ashlar_node_security | length > 0 and with_ca | length == 0 }}"
  vars:
    servers: "{{ ashlar_node_servers | select('in', ansible_play_hosts) | list }}"
    with_ca: "{{ servers | map('extract', hostvars) | selectattr('ashlar_node_ca.stat.exists') | map(attribute='inventory_hostname') | list }}"

- name: Replace a lost CA
  when: ashlar_node_needs_ca and inventory_hostname == ashlar_node_source
  block:
    - name: Check that no other server may have the CA
      ansible.builtin.assert:
        that: silent | length == 0
        fail_msg: The CA is lost unless nodes {{ silent | join(',') }} have it. Start their servers, or add them to 'lost'.
        quiet: true
      vars:
        silent: >-
          {{ ashlar_node_servers | difference(ansible_play_hosts) | map('extract', hostvars, 'ashlar_node_id')
             | map('string') | difference(ashlar_node_lost) }}

    - name: Create a new CA
      ansible.builtin.command: ashlar cluster secure --new-ca
      changed_when: true

- name: Start that server's node, now and at boot
  ansible.builtin.systemd:
    name: ashlar
    state: started
    enabled: true
    daemon_reload: true
  when: inventory_hostname == ashlar_node_source

- name: Enroll the nodes that lack credentials of its CA
  ansible.builtin.include_tasks: redeem_token.yml
  vars:
    command: [ashlar, node, enroll]
    ca: "{{ hostvars[ashlar_node_source].ashlar_node_ca.stat.checksum | default('new') }}"
  when:
    - ashlar_node_security | length > 0 and inventory_hostname != ashlar_node_source
    - not ashlar_node_ca.stat.exists or (ashlar_witness | bool and ashlar_node_ca.stat.checksum != ca)

- name: Start the other nodes, now and at boot
  ansible.builtin.systemd:
    name: ashlar
    state: "{{ 'restarted' if ashlar_node_redeemed is defined else 'started' }}"
    enabled: true
    daemon_reload: true
  when: inventory_hostname != ashlar_node_source

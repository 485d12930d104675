---
# docs/ansible.md describes these. ashlar_node_id, ashlar_disks, ashlar_rdma_addresses and ashlar_nbd_port have no default.
ashlar_package: "{{ query('fileglob', role_path + '/../../../../target/package/' + ashlar_node_package_glob) | sort | last | default('') }}"
ashlar_address: "{{ ansible_host | default(inventory_hostname) }}"
ashlar_host_address: "{{ ashlar_address }}"
ashlar_host_addresses: ["{{ ashlar_host_address }}"]
ashlar_secure: true
ashlar_encrypt_data: true
ashlar_transport: tcp
ashlar_ucx_device: ""
ashlar_failure_domain: "host-{{ ashlar_node_id }}"
ashlar_witness: false
ashlar_site: ""
ashlar_index_disks: []
ashlar_voter_count: >-
  {{ 5 if groups['ashlar_nodes'] | length >= 5 and ashlar_node_sites | length > 1 else 3 if groups['ashlar_nodes'] | length >= 3 else 1 }}
ashlar_erase_devices: []
ashlar_run_options: ""
ashlar_drain_failing_disks: false
ashlar_open_firewall: true
ashlar_check: true
ashlar_check_ignore: []
ashlar_health_timeout: 3600
ashlar_drain_timeout: 86400
ashlar_restart_pause: 15
ashlar_maintenance_timeout: 7200
ashlar_reboot_tasks: ""
ashlar_upgrade_check_timeout: 30
ashlar_full_stop: false
ashlar_allow_pause: false

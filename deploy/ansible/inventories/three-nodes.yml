---
# Three nodes with one data disk each, and one iSCSI host.
ashlar_nodes:
  hosts:
    store1: {ansible_host: 192.0.2.1, ashlar_node_id: 1}
    store2: {ansible_host: 192.0.2.2, ashlar_node_id: 2}
    store3: {ansible_host: 192.0.2.3, ashlar_node_id: 3}
  vars:
    ashlar_disks:
      - {device: /dev/nvme1n1, path: /srv/ashlar/disk1}
    ashlar_volumes:
      - {name: db, size: 100GiB}
    # The names are those in each host's /etc/iscsi/initiatorname.iscsi or /etc/nvme/hostnqn.
    ashlar_initiators:
      - name: iqn.1993-08.org.debian:01:app1
        volumes: [db]

ashlar_hosts:
  hosts:
    app1: {ansible_host: 192.0.2.101}

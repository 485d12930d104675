---
# Twelve nodes in three racks. No two replicas share a rack, and nodes 1 to 3, the first voters, are in different
# ones. Nodes talk to each other on 198.51.100.0/24 and serve hosts on two fabrics, 203.0.113.0/24 and
# 2001:db8:b::/64.
ashlar_nodes:
  children:
    rack1:
      vars:
        ashlar_failure_domain: rack-1
      hosts:
        store1: {ansible_host: 192.0.2.1, ashlar_node_id: 1}
        store4: {ansible_host: 192.0.2.4, ashlar_node_id: 4}
        store7: {ansible_host: 192.0.2.7, ashlar_node_id: 7}
        store10: {ansible_host: 192.0.2.10, ashlar_node_id: 10}
    rack2:
      vars:
        ashlar_failure_domain: rack-2
      hosts:
        store2: {ansible_host: 192.0.2.2, ashlar_node_id: 2}
        store5: {ansible_host: 192.0.2.5, ashlar_node_id: 5}
        store8: {ansible_host: 192.0.2.8, ashlar_node_id: 8}
        store11: {ansible_host: 192.0.2.11, ashlar_node_id: 11}
    rack3:
      vars:
        ashlar_failure_domain: rack-3
      hosts:
        store3: {ansible_host: 192.0.2.3, ashlar_node_id: 3}
        store6: {ansible_host: 192.0.2.6, ashlar_node_id: 6}
        store9: {ansible_host: 192.0.2.9, ashlar_node_id: 9}
        store12: {ansible_host: 192.0.2.12, ashlar_node_id: 12}
  vars:
    ashlar_address: "198.51.100.{{ ashlar_node_id }}"
    ashlar_host_addresses: ["203.0.113.{{ ashlar_node_id }}", "2001:db8:b::{{ ashlar_node_id }}"]
    # Names such as /dev/nvme1n1 can change between boots; those by path do not.
    ashlar_disks:
      - {device: /dev/disk/by-path/pci-0000:41:00.0-nvme-1, path: /srv/ashlar/disk1}
      - {device: /dev/disk/by-path/pci-0000:42:00.0-nvme-1, path: /srv/ashlar/disk2}
    ashlar_volumes:
      - {name: vms, size: 8TiB}
      - {name: db, size: 2TiB, encrypted: true}
    ashlar_initiators:
      - name: iqn.1993-08.org.debian:01:kvm1
        chap_secret: "{{ vault_kvm1_chap_secret }}"
        volumes: [vms]
      - name: nqn.2014-08.org.nvmexpress:uuid:8c1e2d3f-0a4b-4c5d-8e6f-7a8b9c0d1e2f
        volumes: [db]

ashlar_hosts:
  hosts:
    kvm1:
      ansible_host: 192.0.2.101
      ashlar_host_chap_secret: "{{ vault_kvm1_chap_secret }}"
    db1:
      ansible_host: 192.0.2.102
      ashlar_host_protocol: nvme

---
# Two servers, and a small third machine that only votes.
ashlar_nodes:
  hosts:
    store1: {ansible_host: 192.0.2.1, ashlar_node_id: 1}
    store2: {ansible_host: 192.0.2.2, ashlar_node_id: 2}
    witness: {ansible_host: 192.0.2.3, ashlar_node_id: 3, ashlar_witness: true}
  vars:
    ashlar_disks:
      - {device: /dev/nvme1n1, path: /srv/ashlar/disk1}
    ashlar_volumes:
      - {name: db, size: 100GiB}

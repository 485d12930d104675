---
# Two servers in each of two rooms, and a witness in a third place. The NVMe disks hold the pool "default", and the
# HDDs the pool "bulk".
ashlar_nodes:
  hosts:
    east1: {ansible_host: 192.0.2.1, ashlar_node_id: 1, ashlar_site: east}
    east2: {ansible_host: 192.0.2.2, ashlar_node_id: 2, ashlar_site: east}
    west1: {ansible_host: 192.0.2.3, ashlar_node_id: 3, ashlar_site: west}
    west2: {ansible_host: 192.0.2.4, ashlar_node_id: 4, ashlar_site: west}
    witness: {ansible_host: 192.0.2.5, ashlar_node_id: 5, ashlar_witness: true}
  vars:
    ashlar_disks:
      - {device: /dev/nvme1n1, path: /srv/ashlar/disk1}
      - {device: /dev/sdb, path: /srv/ashlar/disk2, class: hdd, index: /srv/ashlar/index}
      - {device: /dev/sdc, path: /srv/ashlar/disk3, class: hdd, index: /srv/ashlar/index}
    ashlar_index_disks:
      - {device: /dev/nvme2n1, path: /srv/ashlar/index}
    ashlar_preferred_site: east
    ashlar_pools:
      - {name: default, class: nvme}
      - {name: bulk, class: hdd}
    ashlar_volumes:
      - {name: db, size: 100GiB}
      - {name: archive, size: 10TiB, pool: bulk}
    ashlar_initiators:
      - {name: iqn.1993-08.org.debian:01:app1, site: east, volumes: [db, archive]}

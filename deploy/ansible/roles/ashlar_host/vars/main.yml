---
ashlar_host_uses_rdma: "{{ ashlar_host_nvme_transport == 'rdma' }}"
ashlar_host_nvme_packages: "{{ ['nvme-cli'] + (['rdma-core'] if ashlar_host_uses_rdma else []) }}"
ashlar_host_portal_field: "{{ 'nvmeRdma' if ashlar_host_uses_rdma else ashlar_host_protocol }}Portals"
# Discovery over RDMA also lists the TCP portals, and the kernel's multipathing does not prefer RDMA.
# nvme-cli 3 has no discovery.conf.
ashlar_host_nvme_discovers: >-
  {{ not ashlar_host_portal_pattern and not ashlar_host_uses_rdma
     and ashlar_host_nvme_version.stdout is not match('nvme version ([3-9]|[1-9][0-9])[.]') }}
ashlar_host_nvme_unit: ashlar-nvme-{{ cluster.cluster }}.service
ashlar_host_connect_unit: ashlar-connect-{{ ashlar_host_protocol }}-{{ cluster.cluster }}.service
ashlar_host_nvme_subsystem: nqn.2026-11.io.ashlar:{{ cluster.cluster }}
# With a limit, Linux deletes a controller whose node stays away, and nothing connects it again.
ashlar_host_nvme_options: --keep-alive-tmo=5 --reconnect-delay=2 --ctrl-loss-tmo=-1
ashlar_host_nvme_missing: >-
  {{ portals | map('regex_replace', '^\[?(.*?)\]?:[0-9]+$', ashlar_host_nvme_transport + ' traddr=\1,')
     | reject('in', ashlar_host_subsystems.stdout) | list }}

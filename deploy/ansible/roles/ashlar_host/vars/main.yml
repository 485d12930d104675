---
ashlar_host_nvme_unit: ashlar-nvme-{{ cluster.cluster }}.service
ashlar_host_nvme_options: --keep-alive-tmo=5 --reconnect-delay=2 --ctrl-loss-tmo=600
ashlar_host_nvme_missing: >-
  {{ portals | map('regex_replace', '^\[?(.*?)\]?:[0-9]+$', 'traddr=\1,') | reject('in', ashlar_host_subsystems.stdout) | list }}

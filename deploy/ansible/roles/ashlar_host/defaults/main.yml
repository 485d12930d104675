---
# docs/ansible.md describes these. ashlar_host_chap_secret has no default.
ashlar_host_protocol: iscsi
ashlar_host_nvme_transport: tcp
ashlar_host_attach: true
ashlar_host_portal_pattern: ""

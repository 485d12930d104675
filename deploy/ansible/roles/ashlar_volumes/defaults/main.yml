---
# docs/ansible.md describes these.
ashlar_pools: []
ashlar_preferred_site: ""
ashlar_volumes: []
ashlar_initiators: []
ashlar_backup_repositories: []
ashlar_backup_policies: []
ashlar_mirrors: []

# Whether a run may drop volumes from a policy, shorten its retention, or otherwise reduce protection.
ashlar_reduce_protection: false

---
# docs/ansible.md describes these.
ashlar_pools: []
ashlar_preferred_site: ""
ashlar_volumes: []
ashlar_initiators: []
ashlar_backup_repositories: []
ashlar_backup_policies: []
ashlar_mirrors: []

---
# docs/ansible.md describes these.
ashlar_volumes: []
ashlar_initiators: []

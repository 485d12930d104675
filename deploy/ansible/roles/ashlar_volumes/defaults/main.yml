---
# docs/ansible.md describes these.
ashlar_volumes: []
ashlar_initiators: []

ashlar_volumes_address: "{{ ashlar_address | default(ansible_host) | default(inventory_hostname) }}"
ashlar_volumes_api: >-
  http://{{ '[%s]' % ashlar_volumes_address if ':' in ashlar_volumes_address else ashlar_volumes_address }}:7480/v1

---
- name: Look up {{ volume.name }}
  ansible.builtin.uri:
    url: "{{ ashlar_volumes_api }}/volumes/{{ volume.name | string | urlencode }}"
    status_code: [200, 404]
  register: ashlar_volumes_found
  check_mode: false

- name: Create or grow the volume
  vars:
    exists: "{{ ashlar_volumes_found.status == 200 }}"
    is_wanted: "{{ not exists or ashlar_volumes_found.json.bytes < volume.size | replace('iB', 'B') | human_to_bytes }}"
    creation:
      name: "{{ volume.name | string }}"
      size: "{{ volume.size }}"
      pool: "{{ volume.pool | default('default') | string }}"
      anyHost: "{{ volume.any_host | default(false) | bool }}"
      encrypted: "{{ volume.encrypted | default(false) | bool }}"
      durability: "{{ volume.durability | default('sync') }}"
    request:
      what: "{{ 'Grow' if exists else 'Create' }} volume {{ volume.name }}"
      method: "{{ 'PATCH' if exists else 'POST' }}"
      url: "{{ ashlar_volumes_found.url if exists else ashlar_volumes_api + '/volumes' }}"
      body: "{{ {'size': volume.size} if exists else creation }}"
  ansible.builtin.include_tasks: request.yml
  when: is_wanted

---
- name: Look up {{ initiator.name }}
  ansible.builtin.uri:
    url: "{{ ashlar_volumes_api }}/hosts/{{ initiator.name | urlencode | replace('/', '%2F') }}"
    status_code: [200, 404]
  register: ashlar_volumes_host
  check_mode: false

- name: Create the host
  ansible.builtin.include_tasks: request.yml
  vars:
    request:
      what: Create host {{ initiator.name }}
      method: POST
      url: "{{ ashlar_volumes_api }}/hosts"
      body: {name: "{{ initiator.name }}"}
  when: ashlar_volumes_host.status == 404

# A secret cannot be read back, so one that is set is left alone. It is set before anything is mapped.
- name: Set its CHAP secret
  ansible.builtin.include_tasks: request.yml
  vars:
    request:
      what: Set the CHAP secret of {{ initiator.name }}
      method: PUT
      url: "{{ ashlar_volumes_host.url }}/chap"
      body: {secret: "{{ initiator.chap_secret | string }}"}
      is_secret: true
  when: "'chap_secret' in initiator and ashlar_volumes_host.json.chap | default('NONE') == 'NONE'"

- name: Set its site
  ansible.builtin.include_tasks: request.yml
  vars:
    request:
      what: Set the site of {{ initiator.name }}
      method: PUT
      url: "{{ ashlar_volumes_host.url }}/settings"
      body: {site: "{{ initiator.site | string }}"}
  when: "'site' in initiator and ashlar_volumes_host.json.site | default('') != initiator.site | string"

- name: Map its volumes
  ansible.builtin.include_tasks: request.yml
  vars:
    request:
      what: Map {{ mapped }} to {{ initiator.name }}
      method: PUT
      url: "{{ ashlar_volumes_host.url }}/volumes/{{ mapped | urlencode }}"
      body: {}
  loop: >-
    {{ initiator.volumes | default([]) | map('string')
       | reject('in', ashlar_volumes_host.json.mappings | default([]) | map(attribute='volume') | list) }}
  loop_control:
    loop_var: mapped

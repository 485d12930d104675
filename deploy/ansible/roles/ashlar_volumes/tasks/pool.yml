---
# Applies the keys that "pool" has. It never removes replicas.
- name: Look up {{ pool.name }}
  ansible.builtin.uri:
    url: "{{ ashlar_volumes_api }}/pools/{{ pool.name | string | urlencode }}"
    status_code: [200, 404]
  register: ashlar_volumes_pool
  check_mode: false

- name: Create or change the pool
  vars:
    wanted: "{{ lookup('template', 'pool.json.j2', convert_data=false) | from_json }}"
    at_creation: [replicas, sites, deviceClass]
    exists: "{{ ashlar_volumes_pool.status == 200 }}"
    found: "{{ ashlar_volumes_pool.json }}"
    present:
      replicas: "{{ [found.replicas | default(0), wanted.replicas | default(0)] | min }}"
      sites: "{{ found.layout.sites | default([]) }}"
      deviceClass: "{{ found.layout.deviceClass | default('any', true) }}"
      fragmentClass: "{{ found.layout.fragmentClass | default('same', true) }}"
      code: "{{ found.coding.code | default('none', true) }}"
    changes: >-
      {% set changes = {} %}
      {%- for key, value in wanted.items() if value | string != present[key] | string and (exists or key not in at_creation) %}
      {%- set _ = changes.update({key: value}) %}
      {%- endfor %}{{ changes }}
  block:
    - name: Create the pool
      ansible.builtin.include_tasks: request.yml
      vars:
        request:
          what: Create pool {{ pool.name }}
          method: POST
          url: "{{ ashlar_volumes_api }}/pools"
          body: "{{ wanted | dict2items | selectattr('key', 'in', at_creation) | items2dict | combine({'name': pool.name | string}) }}"
      when: not exists

    - name: Change the pool
      ansible.builtin.include_tasks: request.yml
      vars:
        request:
          what: Change pool {{ pool.name }}
          method: PUT
          url: "{{ ashlar_volumes_pool.url }}/settings"
          body: "{{ changes }}"
      when: changes | length > 0

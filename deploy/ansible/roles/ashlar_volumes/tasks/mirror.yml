---
- name: Look up mirror {{ mirror.name }}
  ansible.builtin.uri:
    url: "{{ ashlar_volumes_api }}/mirrors/{{ mirror.name | string | urlencode }}"
    status_code: [200, 404]
  register: ashlar_volumes_found
  check_mode: false

# Only the peer knows the pool. If it cannot be asked now, the next run checks.
- name: Check the pool of the copies
  ansible.builtin.uri:
    url: "{{ ashlar_volumes_found.url }}?dryRun=true"
    method: PUT
    body: "{{ {'pool': mirror.pool | string} | to_json }}"
  register: ashlar_volumes_pool
  failed_when: "'keeps its copies in pool' in ashlar_volumes_pool.json.message | default('')"
  check_mode: false
  when: "'pool' in mirror and ashlar_volumes_found.json.role | default('') == 'source'"

- name: Create or change the mirror
  vars:
    present: "{{ ashlar_volumes_found.json }}"
    wanted: "{{ lookup('ansible.builtin.template', 'mirror.json.j2', convert_data=false) | from_json }}"
    request:
      what: Set mirror {{ mirror.name }}
      method: PUT
      url: "{{ ashlar_volumes_found.url }}"
      body: "{{ wanted }}"
  ansible.builtin.include_tasks: request.yml
  when: present.role | default('source') == 'source' and present | combine(wanted) != present

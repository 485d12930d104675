---
- name: Look up mirror {{ mirror.name }}
  ansible.builtin.uri:
    url: "{{ ashlar_volumes_api }}/mirrors/{{ mirror.name | string | urlencode }}"
    status_code: [200, 404]
  register: ashlar_volumes_found
  check_mode: false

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

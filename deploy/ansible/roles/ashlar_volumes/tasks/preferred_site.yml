---
- name: Look up the settings
  ansible.builtin.uri:
    url: "{{ ashlar_volumes_api }}/settings"
  register: ashlar_volumes_settings
  check_mode: false

- name: Set the preferred site
  ansible.builtin.include_tasks: request.yml
  vars:
    request:
      what: Prefer site {{ ashlar_preferred_site }}
      method: PATCH
      url: "{{ ashlar_volumes_settings.url }}"
      body: {preferredSite: "{{ ashlar_preferred_site | string }}"}
  when: ashlar_volumes_settings.json.preferredSite | default('') != ashlar_preferred_site | string

---
- name: Look up the repositories
  ansible.builtin.uri:
    url: "{{ ashlar_volumes_api }}/backup-repositories"
  register: ashlar_volumes_found
  check_mode: false

- name: Generate the key of repository {{ repository.name }}
  ansible.builtin.copy:
    dest: "{{ repository.key_file }}"
    content: |
      # The key of an Ashlar backup repository. Without it, no backup can be restored.
      ashlar-backup-key-1:{{ lookup('ansible.builtin.password', '/dev/null', length=64, chars=['0123456789abcdef']) }}
    force: false
    mode: "0600"
  delegate_to: localhost
  become: false
  no_log: true
  when: repository.name | string not in ashlar_volumes_found.json | map(attribute='name')

- name: Add or change the repository
  vars:
    location:
      name: "{{ repository.name | string }}"
      url: "{{ repository.url }}"
      endpoint: "{{ repository.endpoint | default('') }}"
      region: "{{ repository.region | default('') }}"
      accessKeyId: "{{ repository.access_key_id | default('') | string }}"
      credentialChain: "{{ repository.credential_chain | default(false) | bool }}"
      virtualHost: "{{ repository.virtual_host | default(false) | bool }}"
    # Only those that are set, since nodes of release 0.4 refuse them.
    options:
      secretSessionToken: "{{ repository.session_token | default('') | string }}"
      create: "{{ repository.create | default(false) | bool }}"
    secrets:
      secretAccessKey: "{{ repository.secret_access_key | default('') | string }}"
      keySecret: "{{ '' if ansible_check_mode else lookup('ansible.builtin.file', repository.key_file | realpath) }}"
      caCertificates: "{{ lookup('ansible.builtin.file', repository.ca_file | realpath) if 'ca_file' in repository else '' }}"
    request:
      what: Set repository {{ repository.name }}
      method: PUT
      url: "{{ ashlar_volumes_api }}/backup-repositories/{{ repository.name | string | urlencode }}"
      body: >-
        {{ location | combine(options) | dict2items | rejectattr('key', 'equalto', 'name') | selectattr('value')
           | items2dict | combine(secrets) }}
      is_secret: true
  ansible.builtin.include_tasks: request.yml
  when: >-
    location | dict2items | selectattr('value') | items2dict not in
    ashlar_volumes_found.json | map('dict2items') | map('selectattr', 'value') | map('list') | map('items2dict') | list

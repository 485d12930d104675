---
# Sets the API's URL, and on a secure node the CA and the node's local admin token.
- name: Read the node's configuration
  ansible.builtin.slurp:
    src: /etc/ashlar/node.yaml
  register: ashlar_volumes_text

- name: Find the API
  vars:
    configuration: "{{ ashlar_volumes_text.content | b64decode | from_yaml }}"
    is_secure: "{{ configuration.security | default(none) is mapping }}"
  block:
    - name: Read the node's token
      ansible.builtin.slurp:
        src: "{{ ['/etc/ashlar', configuration.metadataDirectory, 'local.token'] | path_join }}"
      register: ashlar_volumes_token_file
      no_log: true
      when: is_secure

    - name: Note how to connect
      ansible.builtin.set_fact:
        ashlar_volumes_api: "{{ 'https' if is_secure else 'http' }}://{{ configuration.addresses.api }}/v1"
        ashlar_volumes_ca: "{{ ['/etc/ashlar', configuration.security.directory, 'ca.crt'] | path_join if is_secure else '' }}"
        ashlar_volumes_token: "{{ ashlar_volumes_token_file.content | b64decode | trim if is_secure else '' }}"
      no_log: true

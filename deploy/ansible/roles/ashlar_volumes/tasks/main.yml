---
# Creates and grows what is declared. Deletes, shrinks and unmaps nothing.
- name: Check the variables
  ansible.builtin.import_tasks: check_variables.yml

- name: Find the API and its credentials
  ansible.builtin.import_tasks: connection.yml

- name: Apply the declarations
  module_defaults:
    ansible.builtin.uri:
      use_proxy: false
      ca_path: "{{ ashlar_volumes_ca or omit }}"
      headers: "{{ {'Authorization': 'Bearer ' + ashlar_volumes_token} if ashlar_volumes_token else {} }}"
      # Never sent, since there is no user name. It makes the module mask the token in its output and in syslog.
      url_password: "{{ ashlar_volumes_token or omit }}"
      body_format: json
      status_code: [200, 201, 204]
  block:
    - name: Apply the preferred site
      ansible.builtin.include_tasks: preferred_site.yml
      when: ashlar_preferred_site | string | length > 0

    - name: Apply the pools
      ansible.builtin.include_tasks: pool.yml
      loop: "{{ ashlar_pools }}"
      loop_control:
        loop_var: pool
        label: "{{ pool.name }}"

    - name: Apply the volumes
      ansible.builtin.include_tasks: volume.yml
      loop: "{{ ashlar_volumes }}"
      loop_control:
        loop_var: volume
        label: "{{ volume.name }}"

    # By index: a loop would print its items, which may hold secrets.
    - name: Apply the initiators
      ansible.builtin.include_tasks: initiator.yml
      loop: "{{ range(ashlar_initiators | length) | list }}"
      loop_control:
        loop_var: index
      vars:
        initiator: "{{ ashlar_initiators[index] }}"

    - name: Apply the backup repositories
      ansible.builtin.include_tasks: backup_repository.yml
      loop: "{{ range(ashlar_backup_repositories | length) | list }}"
      loop_control:
        loop_var: index
      vars:
        repository: "{{ ashlar_backup_repositories[index] }}"

    - name: Apply the backup policies
      ansible.builtin.include_tasks: backup_policy.yml
      loop: "{{ ashlar_backup_policies }}"
      loop_control:
        loop_var: policy
        label: "{{ policy.name }}"

    - name: Apply the mirrors
      ansible.builtin.include_tasks: mirror.yml
      loop: "{{ ashlar_mirrors }}"
      loop_control:
        loop_var: mirror
        label: "{{ mirror.name }}"

---
ashlar_node_upgrade_marker: /var/cache/ashlar.upgrading
ashlar_node_maintenance_marker: /var/cache/ashlar.maintenance
# Every stop pauses the I/O of such a cluster, so no node is ever ok to stop.
ashlar_node_is_too_small: >-
  {{ (ashlar_node_layout.stdout | from_json).nodes | selectattr('voter') | list | length < 3
     or (ashlar_node_layout.stdout | from_json).pools | map(attribute='replicas')
        | zip((ashlar_node_layout.stdout | from_json).pools | map(attribute='inSyncMin'))
        | map('unique') | map('length') | select('equalto', 1) | list | length > 0 }}
ashlar_node_pause_refusal: >-
  The cluster has fewer than three voters, or a pool that needs all its replicas for writes, so I/O pauses while a node
  is stopped. Accept that with -e ashlar_allow_pause=true.
# Not relative to the role, in which a name such as upgrade.yml means something else.
ashlar_node_reboot_tasks: "{{ [playbook_dir, ashlar_reboot_tasks | expanduser] | path_join }}"
ashlar_node_uses_rpm: "{{ ashlar_packages_manager | default('apt') == 'dnf' }}"
ashlar_node_machine: "{{ ansible_facts.architecture | default('x86_64') }}"
ashlar_node_package_glob: >-
  {{ 'ashlar-*.' + ashlar_node_machine + '.rpm' if ashlar_node_uses_rpm
     else 'ashlar_*_' + ('arm64' if ashlar_node_machine == 'aarch64' else 'amd64') + '.deb' }}
ashlar_node_package_copy: /var/cache/ashlar.{{ 'rpm' if ashlar_node_uses_rpm else 'deb' }}
# Always a list: with a string, "in" would find /dev/sda in /dev/sdaa.
ashlar_node_erasable: >-
  {{ ashlar_erase_devices | regex_findall('[^][,"\x27\s]+') if ashlar_erase_devices is string else ashlar_erase_devices or [] }}
ashlar_node_servers: >-
  {{ groups['ashlar_nodes'] | zip(groups['ashlar_nodes'] | map('extract', hostvars) | map(attribute='ashlar_witness', default=false) | map('bool'))
     | rejectattr('1') | map('first') | list }}
ashlar_node_sites: "{{ ashlar_node_servers | map('extract', hostvars) | map(attribute='ashlar_site', default='') | select | unique | list }}"
# A witness ignores the group's variables about disks and portals.
ashlar_node_rdma_addresses: >-
  {{ [] if ashlar_witness | bool else ashlar_rdma_addresses | default([]) | map('string') | map('trim', '[] ') | unique | list }}
ashlar_node_data_disks: "{{ [] if ashlar_witness | bool else ashlar_disks }}"
ashlar_node_disks: "{{ [] if ashlar_witness | bool else ashlar_disks + ashlar_index_disks }}"
ashlar_node_classes: "{{ ashlar_node_data_disks | selectattr('class', 'defined') | items2dict(key_name='path', value_name='class') }}"
ashlar_node_indexes: "{{ ashlar_node_data_disks | selectattr('index', 'defined') | items2dict(key_name='path', value_name='index') }}"
ashlar_node_devices_declared: "{{ ashlar_node_disks | selectattr('device', 'defined') | list }}"
ashlar_node_any_new: "{{ ansible_play_hosts | map('extract', hostvars, ['ashlar_node_file', 'stat', 'exists']) | reject | list | length > 0 }}"
# More than the deadlines of 'ashlar check' add up to, with 24 disks.
ashlar_node_check_seconds: "{{ 900 + 50 * groups['ashlar_nodes'] | length }}"
ashlar_node_paths_and_parents: |-
  {% set paths = [] %}
  {% for disk in ashlar_node_disks %}
  {% set names = disk.path.split('/') | select | list %}
  {% for name in names %}
  {% set _ = paths.append('/' + names[: loop.index] | join('/')) %}
  {% endfor %}
  {% endfor %}
  {{ paths | unique(case_sensitive=true) | list }}
# The variables of recover.yml. A list may also be a string with commas.
ashlar_node_lost: >-
  {{ [lost | default([])] | flatten | join(',') | regex_findall('[^,\s]+') }}
ashlar_node_recovery_options:
  --lost: "{{ ashlar_node_lost }}"
  --keep: "{{ [keep | default('')] }}"
  --accept-loss: "{{ [accept_loss | default([])] | flatten }}"
  --survey: "{{ ([survey | default([])] | flatten | join(',')).split(',') }}"
  --backup: "{{ [ashlar_node_backup_copy.path | default('')] }}"
ashlar_node_recovery_command: |-
  {% set words = ['ashlar', 'recovery', 'start', '--yes' if confirm | default(false) | bool else '--dry-run'] %}
  {% for option, values in ashlar_node_recovery_options.items() %}
  {% for value in values | map('string') | select %}
  {% set _ = words.append(option + '=' + value) %}
  {% endfor %}
  {% endfor %}
  {{ words + (['--accept-old-state'] if accept_old_state | default(false) | bool else [])
     + (['--stop-cluster'] if stop_cluster | default(false) | bool else []) }}

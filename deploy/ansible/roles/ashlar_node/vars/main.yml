---
ashlar_node_upgrade_marker: /var/cache/ashlar.upgrading
# Always a list: with a string, "in" would find /dev/sda in /dev/sdaa.
ashlar_node_erasable: >-
  {{ ashlar_erase_devices | regex_findall('[^][,"\x27\s]+') if ashlar_erase_devices is string else ashlar_erase_devices or [] }}
ashlar_node_rdma_addresses: "{{ ashlar_rdma_addresses | default([]) | map('string') | map('trim', '[] ') | unique | list }}"
ashlar_node_devices_declared: "{{ ashlar_disks | selectattr('device', 'defined') | list }}"
ashlar_node_any_new: "{{ ansible_play_hosts | map('extract', hostvars, ['ashlar_node_file', 'stat', 'exists']) | reject | list | length > 0 }}"
ashlar_node_paths_and_parents: |-
  {% set paths = [] %}
  {% for disk in ashlar_disks %}
  {% set names = disk.path.split('/') | select | list %}
  {% for name in names %}
  {% set _ = paths.append('/' + names[: loop.index] | join('/')) %}
  {% endfor %}
  {% endfor %}
  {{ paths | unique(case_sensitive=true) | list }}

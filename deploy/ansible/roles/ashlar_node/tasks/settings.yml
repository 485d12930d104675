---
# Runs after read_configuration.yml, and sets ashlar_node_settings.
- name: Set the disks, the failure domain and the site
  ansible.builtin.lineinfile:
    path: /etc/ashlar/node.yaml
    regexp: "^{{ item.key }}:"
    line: "{{ item.key }}: {{ item.value | to_json(ensure_ascii=false) }}"
    state: "{{ 'present' if item.value else 'absent' }}"
  loop:
    - {key: dataDirectories, value: "{{ ashlar_node_data_disks | map(attribute='path') | list }}"}
    - {key: deviceClasses, value: "{{ ashlar_node_classes }}"}
    - {key: indexDirectories, value: "{{ ashlar_node_indexes }}"}
    - {key: smart, value: "{{ {'drainFailing': true} if ashlar_drain_failing_disks | bool else {} }}"}
    - {key: site, value: "{{ ashlar_site | string }}"}
    - {key: failureDomain, value: "{{ ashlar_failure_domain | string }}"}
  register: ashlar_node_settings
  when: item.value | length > 0 or (ashlar_node_text.content | b64decode) is search('(?m)^' + item.key + ':')

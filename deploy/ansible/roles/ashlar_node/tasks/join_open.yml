---
- name: Join with a copy of another node's configuration and keys
  block:
    - name: Read the other node's files
      ansible.builtin.slurp:
        src: /etc/ashlar/{{ item }}
      delegate_to: "{{ ashlar_node_source }}"
      loop: "{{ ['node.yaml'] + ([] if ashlar_witness | bool else ['cluster.keys']) }}"
      register: ashlar_node_files
      no_log: true

    - name: Make a private directory in memory
      ansible.builtin.file:
        path: /run/ashlar-join
        state: directory
        mode: "0700"

    - name: Write the files there
      ansible.builtin.copy:
        content: "{{ item.content | b64decode }}"
        dest: /run/ashlar-join/{{ item.item }}
        mode: "0600"
      loop: "{{ ashlar_node_files.results }}"
      no_log: true

    - name: Set up the node
      ansible.builtin.command:
        argv: >-
          {{ ['ashlar', 'node', 'join', '--from', '/run/ashlar-join', '--node', ashlar_node_id | int | string]
             + ashlar_node_arguments }}
        creates: /etc/ashlar/node.yaml
  always:
    - name: Delete the copy
      ansible.builtin.file:
        path: /run/ashlar-join
        state: absent

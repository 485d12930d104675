---
- name: Read the node's configuration
  ansible.builtin.import_tasks: read_configuration.yml

- name: Refuse to change its role
  ansible.builtin.assert:
    that: (ashlar_node_text.content | b64decode | from_yaml).witness | default(false) | bool == ashlar_witness | bool
    fail_msg: A node cannot change between server and witness. Correct ashlar_witness, or remove the node and add it with a new id.
    quiet: true

- name: Give the data directories to the node's user
  ansible.builtin.file:
    path: "{{ item.path }}"
    state: directory
    owner: ashlar
    mode: "0750"
  loop: "{{ ashlar_node_disks }}"

- name: Apply the disks, the failure domain and the site
  ansible.builtin.import_tasks: settings.yml

- name: Apply ashlar_encrypt_data
  ansible.builtin.import_tasks: encryption.yml

- name: Apply ashlar_transport
  ansible.builtin.import_tasks: transport.yml

- name: Make the directory for the unit's drop-ins
  ansible.builtin.file:
    path: /etc/systemd/system/ashlar.service.d
    state: directory
    mode: "0755"

- name: Name the mount units of the disks
  ansible.builtin.command:
    argv: "{{ ['systemd-escape', '--path', '--suffix=mount'] + (ashlar_node_paths_and_parents or ['/']) }}"
  register: ashlar_node_mount_units
  changed_when: false
  check_mode: false

# Not RequiresMountsFor=, with which one dead disk would stop the node.
- name: Have the unit wait for the disks
  ansible.builtin.template:
    src: mounts.conf.j2
    dest: /etc/systemd/system/ashlar.service.d/mounts.conf
    mode: "0644"
  register: ashlar_node_mounts

- name: Start the node, now and at boot
  ansible.builtin.systemd:
    name: ashlar
    state: started
    enabled: true
    daemon_reload: "{{ ashlar_node_mounts.changed or not ashlar_node_file.stat.exists }}"
  register: ashlar_node_start

- name: Discard free space once a week
  ansible.builtin.systemd:
    name: fstrim.timer
    enabled: true

- name: Note whether the node must be restarted
  ansible.builtin.set_fact:
    ashlar_node_needs_restart: >-
      {{ ashlar_node_file.stat.exists
         and (ashlar_node_settings.changed or ashlar_node_options.changed or ashlar_node_encryption.changed
              or ashlar_node_transport_setting.changed or ashlar_node_device_setting.changed
              or ashlar_node_rdma_setting.changed or ashlar_node_nbd_setting.changed) }}

- name: Wait until the cluster is healthy
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode and (ashlar_node_start is changed or not ashlar_node_file.stat.exists)

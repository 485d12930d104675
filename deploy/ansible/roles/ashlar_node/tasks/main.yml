---
- name: Look for a configuration
  ansible.builtin.stat:
    path: /etc/ashlar/node.yaml
  register: ashlar_node_file

- name: Check the variables
  ansible.builtin.import_tasks: check_variables.yml
  vars:
    ashlar_node_needs_disks: true
    ashlar_node_is_new: "{{ not ashlar_node_file.stat.exists }}"

- name: Check that there is a package
  ansible.builtin.import_tasks: check_package.yml

- name: Choose how new nodes join, and check that they can
  ansible.builtin.include_tasks: plan_setup.yml
  when: ashlar_node_any_new

- name: Check all disks before any is changed
  ansible.builtin.import_tasks: check_disks.yml

- name: Check the transport, and install its libraries
  ansible.builtin.import_tasks: prepare_transport.yml

- name: Check the addresses for NVMe over RDMA, and install its libraries
  ansible.builtin.include_tasks: prepare_rdma_portals.yml
  when: ashlar_node_rdma_addresses | length > 0

- name: Install the package
  ansible.builtin.import_tasks: package.yml

- name: Prepare the disks
  ansible.builtin.include_tasks: disk.yml
  loop: "{{ ashlar_node_devices_declared }}"
  loop_control:
    loop_var: disk

- name: Create the data directories that are not mount points of the role
  ansible.builtin.include_tasks: directory.yml
  loop: "{{ ashlar_node_disks | rejectattr('device', 'defined') }}"
  loop_control:
    loop_var: disk

- name: Note whether the node can serve after this run
  ansible.builtin.set_fact:
    ashlar_node_serving: "{{ ashlar_node_file.stat.exists or not ansible_check_mode }}"

- name: Report a node that would be set up
  ansible.builtin.debug:
    msg: Would be set up as node {{ ashlar_node_id }}, and started.
  changed_when: true
  when: not ashlar_node_serving

- name: Examine the servers of new nodes
  ansible.builtin.include_tasks: check.yml
  vars:
    ashlar_node_examines_all: false
  when: ashlar_node_any_new and ashlar_check | bool and not ansible_check_mode

- name: Set up a new node
  ansible.builtin.include_tasks: setup.yml
  when: ashlar_node_any_new and not ansible_check_mode

- name: Configure and start the node
  ansible.builtin.include_tasks: service.yml
  when: ashlar_node_serving

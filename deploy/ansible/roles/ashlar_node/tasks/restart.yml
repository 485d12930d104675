---
- name: Check the variables
  ansible.builtin.import_tasks: check_variables.yml

- name: Wait until the cluster is healthy
  ansible.builtin.import_tasks: health.yml

- name: Prepare the stop
  ansible.builtin.import_tasks: before_stop.yml

- name: Restart the node
  ansible.builtin.systemd:
    name: ashlar
    state: restarted
    daemon_reload: true

- name: Wait until it has caught up
  ansible.builtin.import_tasks: health.yml

- name: Return it to service
  ansible.builtin.import_tasks: after_start.yml

---
# A node that an interrupted run has left in maintenance would keep the others from stopping.
- name: Check the variables
  ansible.builtin.import_tasks: check_variables.yml

- name: End a maintenance that an interrupted run has left
  ansible.builtin.import_tasks: end_maintenance.yml

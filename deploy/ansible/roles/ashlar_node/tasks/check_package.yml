---
- name: Find the package manager
  ansible.builtin.import_role:
    name: ashlar_packages
    tasks_from: platform.yml

- name: Check that there is a package
  ansible.builtin.assert:
    that:
      - ashlar_package | length > 0 and query('first_found', ashlar_package, skip=true) | length > 0
      - not ashlar_package.endswith('.deb' if ashlar_node_uses_rpm else '.rpm')
    fail_msg: Build a package with bin/package, or set ashlar_package to the path of a file like {{ ashlar_node_package_glob }} on this machine.
    quiet: true

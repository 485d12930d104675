---
- name: Check that there is a package
  ansible.builtin.assert:
    that: ashlar_package | length > 0 and query('first_found', ashlar_package, skip=true) | length > 0
    fail_msg: Build a package with bin/package, or set ashlar_package to the path of a .deb on this machine.
    quiet: true

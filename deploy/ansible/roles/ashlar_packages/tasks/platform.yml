---
# Sets ashlar_packages_manager to apt or dnf.
- name: Find the package manager and the architecture
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", pkg_mgr, platform]
  when: ansible_facts.pkg_mgr is not defined or ansible_facts.architecture is not defined

- name: Note the package manager
  ansible.builtin.set_fact:
    ashlar_packages_manager: "{{ ansible_facts.pkg_mgr | regex_replace('^(yum|dnf).*', 'dnf') }}"

- name: Check that it is supported
  ansible.builtin.assert:
    that: ashlar_packages_manager in ['apt', 'dnf']
    fail_msg: The playbooks need apt or dnf, and this machine has {{ ashlar_packages_manager }}. Set it up by hand, as docs/install.md says.
    quiet: true

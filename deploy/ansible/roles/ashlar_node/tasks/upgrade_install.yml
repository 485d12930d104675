---
# The marker stays until the node has caught up, so that the next run knows which node this one left.
- name: Note that this node is being upgraded
  ansible.builtin.copy:
    content: "{{ ashlar_node_target.Version }}\n"
    dest: "{{ ashlar_node_upgrade_marker }}"
    mode: "0644"

- name: Open the ports that earlier releases did not use
  ansible.builtin.import_tasks: firewall.yml
  when: ashlar_open_firewall | bool

- name: Stop the node gracefully
  ansible.builtin.systemd:
    name: ashlar
    state: stopped

# The apt module would skip a package of the same version, which an interrupted run may have left incomplete.
- name: Install the .deb # noqa: command-instead-of-module
  ansible.builtin.command: >-
    apt-get install --yes --reinstall --allow-downgrades --no-install-recommends
    -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold {{ ashlar_node_package_copy }}
  environment:
    DEBIAN_FRONTEND: noninteractive
  changed_when: true
  when: not ashlar_node_uses_rpm

- name: Install the RPM # noqa: command-instead-of-module
  ansible.builtin.command: rpm --upgrade --replacepkgs --oldpackage {{ ashlar_node_package_copy }}
  changed_when: true
  when: ashlar_node_uses_rpm

- name: Start the node
  ansible.builtin.systemd:
    name: ashlar
    state: started
    daemon_reload: true

- name: Note that the node runs the package
  ansible.builtin.set_fact:
    ashlar_node_installed: true

---
# The marker stays until the node has caught up, so that the next run knows which node this one left.
- name: Note that this node is being upgraded
  ansible.builtin.copy:
    content: "{{ ashlar_node_target.Version }}\n"
    dest: "{{ ashlar_node_upgrade_marker }}"
    mode: "0644"

- name: Stop the node gracefully
  ansible.builtin.systemd:
    name: ashlar
    state: stopped

# The apt module would skip a package of the same version, which an interrupted run may have left incomplete.
- name: Install the package # noqa: command-instead-of-module
  ansible.builtin.command: >-
    apt-get install --yes --reinstall --allow-downgrades --no-install-recommends
    -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold /var/cache/ashlar.deb
  environment:
    DEBIAN_FRONTEND: noninteractive
  changed_when: true

- name: Start the node
  ansible.builtin.systemd:
    name: ashlar
    state: started
    daemon_reload: true

- name: Note that the node runs the package
  ansible.builtin.set_fact:
    ashlar_node_installed: true

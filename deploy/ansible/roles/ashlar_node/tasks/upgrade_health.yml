---
- name: Wait for a healthy cluster, or explain what to do
  block:
    - name: Wait until all nodes are up and all replicas are in sync
      ansible.builtin.import_tasks: health.yml
  rescue:
    - name: Stop the upgrade
      ansible.builtin.fail:
        msg: >-
          The cluster is not healthy as {{ inventory_hostname }} sees it, so no further node is stopped. See 'ashlar status'
          and 'journalctl -u ashlar' there, correct the cause, and run this again. To downgrade a node that does not recover
          from its upgrade, stop it, run 'touch {{ ashlar_node_upgrade_marker }}' there, and run this with the previous package.

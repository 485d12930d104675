---
ashlar_node_upgrade_marker: /var/cache/ashlar.upgrading

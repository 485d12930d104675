---
ashlar_packages_apt: []
ashlar_packages_dnf: []
ashlar_packages_refresh: false
ashlar_packages_optional: false

apiVersion: v2
name: ashlar-csi
description: The CSI driver of Ashlar, a replicated block store
type: application
# bin/package adds the time of the commit to both.
version: 0.8.0
appVersion: 0.8.0

apiVersion: v2
name: ashlar-csi
description: The CSI driver of Ashlar, a replicated block store
type: application
# bin/package sets both.
version: 0.0.0
appVersion: unreleased

# Examples; docs/kubernetes.md lists the parameters.
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: ashlar
provisioner: csi.ashlar.io
allowVolumeExpansion: true
reclaimPolicy: Delete
parameters:
  protocol: nvme-tcp
  csi.storage.k8s.io/fstype: ext4
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: ashlar-xfs
provisioner: csi.ashlar.io
allowVolumeExpansion: true
reclaimPolicy: Delete
parameters:
  protocol: nvme-tcp
  csi.storage.k8s.io/fstype: xfs
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: ashlar-iscsi
provisioner: csi.ashlar.io
allowVolumeExpansion: true
reclaimPolicy: Delete
parameters:
  protocol: iscsi
  csi.storage.k8s.io/fstype: ext4
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: ashlar-iscsi-xfs
provisioner: csi.ashlar.io
allowVolumeExpansion: true
reclaimPolicy: Delete
parameters:
  protocol: iscsi
  csi.storage.k8s.io/fstype: xfs

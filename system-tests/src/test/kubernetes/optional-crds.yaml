# Stand in for the CRDs of group snapshots and of changed block tracking.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: volumegroupsnapshotclasses.groupsnapshot.storage.k8s.io
  annotations:
    api-approved.kubernetes.io: unapproved, for tests
spec:
  group: groupsnapshot.storage.k8s.io
  scope: Cluster
  names: {kind: VolumeGroupSnapshotClass, plural: volumegroupsnapshotclasses}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: volumegroupsnapshotcontents.groupsnapshot.storage.k8s.io
  annotations:
    api-approved.kubernetes.io: unapproved, for tests
spec:
  group: groupsnapshot.storage.k8s.io
  scope: Cluster
  names: {kind: VolumeGroupSnapshotContent, plural: volumegroupsnapshotcontents}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: snapshotmetadataservices.cbt.storage.k8s.io
  annotations:
    api-approved.kubernetes.io: unapproved, for tests
spec:
  group: cbt.storage.k8s.io
  scope: Cluster
  names: {kind: SnapshotMetadataService, plural: snapshotmetadataservices}
  versions:
    - name: v1beta1
      served: true
      storage: true
      schema:
        openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}

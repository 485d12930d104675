# The API addresses of several Ashlar nodes.
api: []
# The Ashlar cluster's CA certificate, and an operator token of a project. Pass them with --set-file.
ca: ""
token: ""
# Instead of those two: the name of a Secret with the keys ca.crt and token.
existingSecret: ""

images:
  # Without a tag, it has the chart's appVersion.
  ashlar-csi: {repository: localhost/ashlar-csi, tag: ""}
  csi-provisioner: {repository: registry.k8s.io/sig-storage/csi-provisioner, tag: v6.3.0}
  csi-attacher: {repository: registry.k8s.io/sig-storage/csi-attacher, tag: v4.12.0}
  csi-resizer: {repository: registry.k8s.io/sig-storage/csi-resizer, tag: v2.2.0}
  csi-snapshotter: {repository: registry.k8s.io/sig-storage/csi-snapshotter, tag: v8.6.0}
  csi-snapshot-metadata: {repository: registry.k8s.io/sig-storage/csi-snapshot-metadata, tag: v1.1.0}
imagePullSecrets: []

controller:
  # The volumes of a lost node can move only while a controller runs on another.
  replicas: 2
  resources:
    requests: {cpu: 50m, memory: 192Mi}
  sidecarResources:
    requests: {cpu: 10m, memory: 32Mi}
  nodeSelector: {kubernetes.io/os: linux, kubernetes.io/arch: amd64}
  tolerations: []

node:
  kubeletDirectory: /var/lib/kubelet
  # Connect only to portals in these networks; all if it is empty.
  portalNetworks: []
  # 0 for no limit.
  maxVolumes: 256
  # On the host's loopback address.
  healthPort: 9817
  # A memory limit would also apply to e2fsck of a large volume.
  resources:
    requests: {cpu: 50m, memory: 192Mi}
  nodeSelector: {kubernetes.io/os: linux, kubernetes.io/arch: amd64}
  tolerations:
    - operator: Exists

# Each node authenticates to Ashlar with a secret of its own.
authentication: true
# HOST:PORT of Kubernetes' API server, if pods with the host's network do not reach its service address.
kubernetesApi: ""

# Publish the project's free capacity as CSIStorageCapacity objects.
capacityTracking: true

# By name; null or false removes one. Each may also have default, reclaimPolicy, volumeBindingMode and mountOptions.
storageClasses:
  ashlar:
    parameters: {protocol: nvme-tcp, csi.storage.k8s.io/fstype: ext4}
  ashlar-xfs:
    parameters: {protocol: nvme-tcp, csi.storage.k8s.io/fstype: xfs}
  ashlar-iscsi:
    parameters: {protocol: iscsi, csi.storage.k8s.io/fstype: ext4}
  ashlar-iscsi-xfs:
    parameters: {protocol: iscsi, csi.storage.k8s.io/fstype: xfs}

# QoS limits, by name. They are installed if the cluster has VolumeAttributesClasses.
attributesClasses:
  ashlar-limited: {iops: 2000, bandwidth: 100MiB}

# The Kubernetes API for changed blocks. It needs the SnapshotMetadataService CRD.
snapshotMetadata:
  enabled: false
  # Make the snapshot class the driver's default, unless it has another. Members of group snapshots need a default.
  defaultClass: true
  # A TLS Secret for ashlar-csi-snapshot-metadata.NAMESPACE, and the PEM certificate of its CA. Without them the chart
  # generates a certificate, and can keep it only if Helm reaches the cluster. Argo CD and `helm template` need both.
  existingSecret: ""
  ca: ""
  # Of the generated certificate.
  validDays: 3650

# Render the kustomize directory of bin/package instead of a release.
kustomize: false

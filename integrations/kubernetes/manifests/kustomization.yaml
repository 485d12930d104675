# Ashlar's CSI driver. Add three files to this directory, as docs/kubernetes.md describes:
#
#   ashlar.env   ASHLAR_API=ADDRESS,ADDRESS,ADDRESS
#   ca.crt       the Ashlar cluster's CA certificate
#   token        an operator token of a project
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - driver.yaml
  - rbac.yaml
  - controller.yaml
  - node.yaml
  - storage-classes.yaml
  - snapshot-class.yaml  # needs the snapshot CRDs
  - attributes-class.yaml  # needs Kubernetes 1.34

images:
  - name: ashlar-csi
    newName: localhost/ashlar-csi
    newTag: VERSION
  - name: csi-provisioner
    newName: registry.k8s.io/sig-storage/csi-provisioner
    newTag: v6.3.0
  - name: csi-attacher
    newName: registry.k8s.io/sig-storage/csi-attacher
    newTag: v4.12.0
  - name: csi-resizer
    newName: registry.k8s.io/sig-storage/csi-resizer
    newTag: v2.2.0
  - name: csi-snapshotter
    newName: registry.k8s.io/sig-storage/csi-snapshotter
    newTag: v8.6.0

configMapGenerator:
  - name: ashlar-csi
    namespace: ashlar-csi
    envs: [ashlar.env]

secretGenerator:
  - name: ashlar-csi
    namespace: ashlar-csi
    files: [ca.crt, token]
    options:
      # The controller rereads both files, and no Secret with an old token stays behind.
      disableNameSuffixHash: true

{{- if or .Values.kustomize (.Capabilities.APIVersions.Has "snapshot.storage.k8s.io/v1/VolumeSnapshotClass") }}
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata:
  name: ashlar
driver: csi.ashlar.io
deletionPolicy: Delete
{{- end }}

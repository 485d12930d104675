{{- if or .Values.kustomize (.Capabilities.APIVersions.Has "snapshot.storage.k8s.io/v1/VolumeSnapshotClass") }}
{{- /* For a snapshot without a class, the metadata sidecar needs exactly one default class of the driver. */}}
{{- $annotation := "snapshot.storage.kubernetes.io/is-default-class" }}
{{- $default := and .Values.snapshotMetadata.enabled (dig "defaultClass" true .Values.snapshotMetadata) }}
{{- if $default }}
{{- range (lookup "snapshot.storage.k8s.io/v1" "VolumeSnapshotClass" "" "").items }}
{{- $isDefault := eq (dig "annotations" $annotation "" .metadata) "true" }}
{{- if and $isDefault (eq .driver "csi.ashlar.io") (ne .metadata.name "ashlar") }}
{{- $default = false }}
{{- end }}
{{- end }}
{{- end }}
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata:
  name: ashlar
  {{- if $default }}
  annotations: { {{- $annotation }}: "true"}
  {{- end }}
driver: csi.ashlar.io
deletionPolicy: Delete
{{- end }}

{{- if or .Values.kustomize (.Capabilities.APIVersions.Has "storage.k8s.io/v1/VolumeAttributesClass") }}
{{- range $name, $parameters := .Values.attributesClasses }}
{{- if $parameters }}
---
# QoS limits, which a claim selects with volumeAttributesClassName.
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata:
  name: {{ quote $name }}
driverName: csi.ashlar.io
{{ include "ashlar.parameters" $parameters }}
{{- end }}
{{- end }}
{{- end }}

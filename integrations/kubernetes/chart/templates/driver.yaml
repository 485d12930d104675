{{- if .Values.kustomize }}
apiVersion: v1
kind: Namespace
metadata:
  name: {{ .Release.Namespace }}
  labels:
    # For the node plugin.
    pod-security.kubernetes.io/enforce: privileged
    pod-security.kubernetes.io/warn: privileged
---
{{- end }}
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata:
  name: csi.ashlar.io
spec:
  attachRequired: true
  podInfoOnMount: false
  fsGroupPolicy: File
  storageCapacity: {{ .Values.capacityTracking }}
  volumeLifecycleModes: [Persistent]

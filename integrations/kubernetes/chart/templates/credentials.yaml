{{- if not .Values.kustomize }}
{{- if not .Values.api }}
{{- fail "api is missing; add --set 'api={ADDRESS,ADDRESS,ADDRESS}'" }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: ashlar-csi
  namespace: {{ .Release.Namespace }}
data:
  ASHLAR_API: {{ join "," .Values.api | quote }}
{{- if not .Values.existingSecret }}
{{- if not (contains "-----BEGIN CERTIFICATE-----" .Values.ca) }}
{{- fail "ca is not a PEM certificate; add --set-file ca=ca.crt, or set existingSecret" }}
{{- end }}
{{- if not (contains "ashlar_" .Values.token) }}
{{- fail "token is not an Ashlar token; add --set-file token=token, or set existingSecret" }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: ashlar-csi
  namespace: {{ .Release.Namespace }}
data:
  ca.crt: {{ b64enc .Values.ca }}
  token: {{ b64enc .Values.token }}
{{- end }}
{{- end }}

{{/* A container's image. Takes the root context and a key of images, which kustomize replaces itself. */}}
{{- define "ashlar.image" -}}
{{- $root := index . 0 }}
{{- $name := index . 1 }}
{{- $image := index $root.Values.images $name }}
{{- if $root.Values.kustomize }}{{ $name }}
{{- else }}{{ printf "%s:%s" $image.repository ($image.tag | default $root.Chart.AppVersion) | quote }}
{{- end }}
{{- end }}

{{/* Where a component's pods run. Takes the root context and the component's values. */}}
{{- define "ashlar.placement" -}}
{{- $root := index . 0 }}
{{- $component := index . 1 -}}
nodeSelector: {{ toJson $component.nodeSelector }}
{{- with $component.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- with $root.Values.imagePullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- end }}

{{/* A container's probes. Takes the httpGet action. A restart delays attachments, so they tolerate a busy node. */}}
{{- define "ashlar.probes" -}}
startupProbe:
  httpGet: {{ toJson . }}
  periodSeconds: 5
  timeoutSeconds: 15
  failureThreshold: 120
livenessProbe:
  httpGet: {{ toJson . }}
  periodSeconds: 30
  timeoutSeconds: 15
  failureThreshold: 5
{{- end }}

{{- define "ashlar.unprivileged" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* A sidecar with leader election, up to its own arguments. Takes the root context, its name and its port. */}}
{{- define "ashlar.sidecar" -}}
{{- $root := index . 0 }}
{{- $name := index . 1 }}
{{- $port := index . 2 -}}
- name: {{ $name }}
  image: {{ include "ashlar.image" (list $root (print "csi-" $name)) }}
  resources: {{ toJson $root.Values.controller.sidecarResources }}
  {{- include "ashlar.unprivileged" . | nindent 2 }}
  {{- include "ashlar.probes" (dict "path" "/healthz/leader-election" "port" $port) | nindent 2 }}
  volumeMounts:
    - {name: socket, mountPath: /csi}
  args:
    - --csi-address=/csi/csi.sock
    - --leader-election
    - --timeout=120s
    - --http-endpoint=:{{ $port }}
{{- end }}

{{/* A class's parameters, which must be strings. Helm reads numbers as floats, and would print 1e+06. */}}
{{- define "ashlar.parameters" -}}
parameters:
  {{- range $key, $value := . }}
  {{ quote $key }}: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}
  {{- end }}
{{- end }}

{{/* The arguments for authentication, which the controller and the node plugin share. Takes the root context. */}}
{{- define "ashlar.authentication" -}}
- --secrets-namespace=ashlar-csi-nodes
{{- with .Values.kubernetesApi }}
- {{ print "--kubernetes-api=" . | quote }}
{{- end }}
{{- end }}

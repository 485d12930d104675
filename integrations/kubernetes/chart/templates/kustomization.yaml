{{- if .Values.kustomize }}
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
  {{- if .Values.authentication }}
  - authentication.yaml  # its admission policy needs Kubernetes 1.30
  {{- end }}
  - controller.yaml
  - node.yaml
  - storage-classes.yaml
  - snapshot-class.yaml  # needs the snapshot CRDs
  - attributes-class.yaml  # needs Kubernetes 1.34

images:
  {{- range $name, $image := .Values.images }}
  - name: {{ $name }}
    newName: {{ $image.repository }}
    newTag: {{ $image.tag | default $.Chart.AppVersion | quote }}
  {{- end }}

configMapGenerator:
  - name: ashlar-csi
    namespace: {{ .Release.Namespace }}
    envs: [ashlar.env]

secretGenerator:
  - name: ashlar-csi
    namespace: {{ .Release.Namespace }}
    files: [ca.crt, token]
    options:
      # The controller rereads both files, and no Secret with an old token stays behind.
      disableNameSuffixHash: true
{{- end }}

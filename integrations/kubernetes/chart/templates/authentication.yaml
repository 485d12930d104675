{{- if .Values.authentication }}
# Each node stores its CHAP secret and its NVMe key here, for the controller. A node can read none of them.
apiVersion: v1
kind: Namespace
metadata:
  name: ashlar-csi-nodes
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ashlar-csi-node
  namespace: {{ .Release.Namespace }}
{{- range $component, $verbs := dict "node" "create" "controller" "list, delete" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ashlar-csi-{{ $component }}
  namespace: ashlar-csi-nodes
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [{{ $verbs }}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ashlar-csi-{{ $component }}
  namespace: ashlar-csi-nodes
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ashlar-csi-{{ $component }}}
subjects:
  - {kind: ServiceAccount, name: ashlar-csi-{{ $component }}, namespace: {{ $.Release.Namespace | quote }} }
{{- end }}
{{- if or .Values.kustomize (.Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy") }}
---
# A node cannot replace another node's secrets.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ashlar-csi-node
spec:
  matchConstraints:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: ashlar-csi-nodes}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets]}
  matchConditions:
    - name: node-plugin
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:ashlar-csi-node'
  validations:
    - expression: >-
        object.type == 'csi.ashlar.io/node' &&
        object.metadata.annotations['csi.ashlar.io/node'] ==
        request.userInfo.extra['authentication.kubernetes.io/node-name'][0]
      message: a node may store only its own secrets
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ashlar-csi-node
spec:
  policyName: ashlar-csi-node
  validationActions: [Deny]
{{- end }}
{{- end }}

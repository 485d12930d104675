{{- if .Values.snapshotMetadata.enabled }}
{{- if not (.Capabilities.APIVersions.Has "cbt.storage.k8s.io/v1beta1/SnapshotMetadataService") }}
{{- fail "snapshotMetadata needs the CRD of external-snapshot-metadata, with version v1beta1; install it first" }}
{{- end }}
{{- $name := "ashlar-csi-snapshot-metadata" }}
{{- $host := printf "%s.%s" $name .Release.Namespace }}
{{- $caCert := b64enc (.Values.snapshotMetadata.ca | default "") }}
{{- if .Values.snapshotMetadata.existingSecret }}
{{- $pem := b64dec $caCert }}
{{- if or (not (contains "-----BEGIN CERTIFICATE-----" $pem)) (contains "PRIVATE KEY" $pem) }}
{{- fail "snapshotMetadata.ca must be a PEM certificate without a key; add --set-file snapshotMetadata.ca=FILE" }}
{{- end }}
{{- if eq .Values.snapshotMetadata.existingSecret $name }}
{{- fail (printf "the name %s is reserved for the generated Secret, which Helm would delete; choose another" $name) }}
{{- end }}
{{- else if $caCert }}
{{- fail "snapshotMetadata.ca needs snapshotMetadata.existingSecret, the name of a TLS Secret from that CA" }}
{{- else }}
{{- /* An upgrade keeps the certificate. Deleting the Secret first renews it. */}}
{{- $files := (lookup "v1" "Secret" .Release.Namespace $name).data }}
{{- if not $files }}
{{- $days := int .Values.snapshotMetadata.validDays }}
{{- $ca := genCA $name $days }}
{{- $server := genSignedCert $host nil (list $host (print $host ".svc")) $days $ca }}
{{- $files = dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $server.Cert) "tls.key" (b64enc $server.Key) }}
{{- end }}
{{- $caCert = index $files "ca.crt" }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
type: kubernetes.io/tls
data: {{ toJson $files }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
spec:
  selector:
    app.kubernetes.io/name: ashlar-csi
    app.kubernetes.io/component: controller
  ports:
    - {name: grpc, port: 6443, targetPort: 50051}
---
apiVersion: cbt.storage.k8s.io/v1beta1
kind: SnapshotMetadataService
metadata:
  name: csi.ashlar.io
spec:
  address: {{ $host }}:6443
  audience: {{ $host }}
  caCert: {{ $caCert }}
{{- end }}

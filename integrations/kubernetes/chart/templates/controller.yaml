apiVersion: apps/v1
kind: Deployment
metadata:
  name: ashlar-csi-controller
  namespace: {{ .Release.Namespace }}
spec:
  replicas: {{ .Values.controller.replicas }}
  selector:
    matchLabels: &labels
      app.kubernetes.io/name: ashlar-csi
      app.kubernetes.io/component: controller
  template:
    metadata:
      labels: *labels
      {{- with .Values.api }}
      annotations:
        # Restarts the pods when the addresses change.
        csi.ashlar.io/api: {{ join "," . | quote }}
      {{- end }}
    spec:
      serviceAccountName: ashlar-csi-controller
      priorityClassName: system-cluster-critical
      {{- include "ashlar.placement" (list . .Values.controller) | nindent 6 }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: *labels
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: driver
          image: {{ include "ashlar.image" (list . "ashlar-csi") }}
          args:
            - controller
            - --endpoint=unix:///csi/csi.sock
            - --api=$(ASHLAR_API)
            - --ca-file=/etc/ashlar/ca.crt
            - --token-file=/etc/ashlar/token
            - --health-address=:9808
            {{- if .Values.authentication }}
            {{- include "ashlar.authentication" . | nindent 12 }}
            {{- end }}
            {{- if .Values.capacityTracking }}
            - --topology
            {{- end }}
          env:
            - name: ASHLAR_API
              valueFrom:
                configMapKeyRef: {name: ashlar-csi, key: ASHLAR_API}
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{ toJson .Values.controller.resources }}
          {{- include "ashlar.unprivileged" . | nindent 10 }}
          {{- include "ashlar.probes" (dict "path" "/healthz" "port" 9808) | nindent 10 }}
          volumeMounts:
            - {name: socket, mountPath: /csi}
            - {name: credentials, mountPath: /etc/ashlar, readOnly: true}
        {{- include "ashlar.sidecar" (list . "provisioner" 8081) | nindent 8 }}
            - --default-fstype=ext4
            - --extra-create-metadata
            {{- if .Values.capacityTracking }}
            - --enable-capacity
            - --capacity-for-immediate-binding
            - --capacity-ownerref-level=2
            - --immediate-topology=false  # every node reaches every volume
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            {{- end }}
        {{- include "ashlar.sidecar" (list . "attacher" 8082) | nindent 8 }}
        {{- include "ashlar.sidecar" (list . "resizer" 8083) | nindent 8 }}
            - --handle-volume-inuse-error=false  # volumes grow while in use, so it need not watch pods
        {{- include "ashlar.sidecar" (list . "snapshotter" 8084) | nindent 8 }}
            {{- /* With this gate and without the CRDs, it would take no snapshots at all. */}}
            {{- if .Capabilities.APIVersions.Has "groupsnapshot.storage.k8s.io/v1/VolumeGroupSnapshotContent" }}
            - --feature-gates=CSIVolumeGroupSnapshot=true
            {{- end }}
        {{- if .Values.snapshotMetadata.enabled }}
        - name: snapshot-metadata
          image: {{ include "ashlar.image" (list . "csi-snapshot-metadata") }}
          args:
            - --csi-address=/csi/csi.sock
            - --port=50051
            - --tls-cert=/etc/tls/tls.crt
            - --tls-key=/etc/tls/tls.key
          resources: {{ toJson .Values.controller.sidecarResources }}
          {{- include "ashlar.unprivileged" . | nindent 10 }}
          livenessProbe:
            tcpSocket: {port: 50051}
            initialDelaySeconds: 60
            periodSeconds: 30
          volumeMounts:
            - {name: socket, mountPath: /csi}
            - {name: tls, mountPath: /etc/tls, readOnly: true}
        {{- end }}
      volumes:
        - name: socket
          emptyDir: {}
        - name: credentials
          secret:
            secretName: {{ .Values.existingSecret | default "ashlar-csi" | quote }}
        {{- if .Values.snapshotMetadata.enabled }}
        - name: tls
          secret:
            secretName: {{ .Values.snapshotMetadata.existingSecret | default "ashlar-csi-snapshot-metadata" | quote }}
        {{- end }}

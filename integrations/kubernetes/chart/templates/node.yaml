# The node plugin registers itself with the kubelet, and has no token for Ashlar.
{{- $kubelet := trimSuffix "/" .Values.node.kubeletDirectory }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ashlar-csi-node
  namespace: {{ .Release.Namespace }}
spec:
  selector:
    matchLabels: &labels
      app.kubernetes.io/name: ashlar-csi
      app.kubernetes.io/component: node
  # A plugin that exits after its start stops a rolling update.
  minReadySeconds: 10
  updateStrategy:
    rollingUpdate: {maxUnavailable: 10%}
  template:
    metadata:
      labels: *labels
    spec:
      {{- if .Values.authentication }}
      serviceAccountName: ashlar-csi-node
      {{- else }}
      serviceAccountName: default
      automountServiceAccountToken: false
      {{- end }}
      priorityClassName: system-node-critical
      hostNetwork: true  # connections outlive the pod
      hostPID: true  # for the host's modprobe, iscsiadm and multipathd
      {{- include "ashlar.placement" (list . .Values.node) | nindent 6 }}
      containers:
        - name: driver
          image: {{ include "ashlar.image" (list . "ashlar-csi") }}
          args:
            - node
            - --node-name=$(NODE_NAME)
            - --endpoint=unix://{{ $kubelet }}/plugins/csi.ashlar.io/csi.sock
            - --state-dir={{ $kubelet }}/plugins/csi.ashlar.io/volumes
            - --registration-dir={{ $kubelet }}/plugins_registry
            - --max-volumes={{ int .Values.node.maxVolumes }}
            - --health-address=127.0.0.1:{{ .Values.node.healthPort }}
            {{- with .Values.node.portalNetworks }}
            - {{ print "--portal-networks=" (join "," .) | quote }}
            {{- end }}
            {{- if .Values.authentication }}
            {{- include "ashlar.authentication" . | nindent 12 }}
            {{- end }}
            {{- if .Values.capacityTracking }}
            - --topology
            {{- end }}
          env:
            - name: NODE_NAME
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
          # The default path would be in the host's /dev.
          terminationMessagePath: /run/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{ toJson .Values.node.resources }}
          {{- $health := dict "host" "127.0.0.1" "path" "/healthz" "port" .Values.node.healthPort }}
          {{- include "ashlar.probes" $health | nindent 10 }}
          securityContext:
            privileged: true
          volumeMounts:
            - {name: kubelet, mountPath: {{ $kubelet }}, mountPropagation: Bidirectional}
            - {name: dev, mountPath: /dev}
            - {name: sys, mountPath: /sys}
      volumes:
        - name: kubelet
          hostPath: {path: {{ $kubelet }}, type: Directory}
        - name: dev
          hostPath: {path: /dev, type: Directory}
        - name: sys
          hostPath: {path: /sys, type: Directory}

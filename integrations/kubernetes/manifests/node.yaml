# The node plugin registers itself with the kubelet, and has no credentials for Kubernetes or Ashlar.
# If the kubelet's root directory is not /var/lib/kubelet, replace that path everywhere in this file.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ashlar-csi-node
  namespace: ashlar-csi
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
      automountServiceAccountToken: false
      priorityClassName: system-node-critical
      hostNetwork: true  # connections outlive the pod
      hostPID: true  # for the host's modprobe, iscsiadm and multipathd
      nodeSelector:
        kubernetes.io/os: linux
        kubernetes.io/arch: amd64
      tolerations:
        - operator: Exists
      containers:
        - name: driver
          image: ashlar-csi
          args:
            - node
            - --node-name=$(NODE_NAME)
            - --endpoint=unix:///var/lib/kubelet/plugins/csi.ashlar.io/csi.sock
            - --state-dir=/var/lib/kubelet/plugins/csi.ashlar.io/volumes
            - --registration-dir=/var/lib/kubelet/plugins_registry
          env:
            - name: NODE_NAME
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
          # The default path would be in the host's /dev.
          terminationMessagePath: /run/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
          # No memory limit: it would also apply to e2fsck of a large volume.
          resources:
            requests: {cpu: 50m, memory: 192Mi}
          securityContext:
            privileged: true
          volumeMounts:
            - {name: kubelet, mountPath: /var/lib/kubelet, mountPropagation: Bidirectional}
            - {name: dev, mountPath: /dev}
            - {name: sys, mountPath: /sys}
      volumes:
        - name: kubelet
          hostPath: {path: /var/lib/kubelet, type: Directory}
        - name: dev
          hostPath: {path: /dev, type: Directory}
        - name: sys
          hostPath: {path: /sys, type: Directory}

apiVersion: apps/v1
kind: Deployment
metadata:
  name: ashlar-csi-controller
  namespace: ashlar-csi
spec:
  # The volumes of a lost node can move only while a controller runs on another.
  replicas: 2
  selector:
    matchLabels: &labels
      app.kubernetes.io/name: ashlar-csi
      app.kubernetes.io/component: controller
  template:
    metadata:
      labels: *labels
    spec:
      serviceAccountName: ashlar-csi-controller
      priorityClassName: system-cluster-critical
      nodeSelector:
        kubernetes.io/os: linux
        kubernetes.io/arch: amd64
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
          image: ashlar-csi
          args:
            - controller
            - --endpoint=unix:///csi/csi.sock
            - --api=$(ASHLAR_API)
            - --ca-file=/etc/ashlar/ca.crt
            - --token-file=/etc/ashlar/token
          env:
            - name: ASHLAR_API
              valueFrom:
                configMapKeyRef: {name: ashlar-csi, key: ASHLAR_API}
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: {cpu: 50m, memory: 192Mi}
          securityContext: &unprivileged
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - &socket {name: socket, mountPath: /csi}
            - {name: credentials, mountPath: /etc/ashlar, readOnly: true}
        - name: provisioner
          image: csi-provisioner
          args:
            - --csi-address=/csi/csi.sock
            - --leader-election
            - --timeout=120s
            - --default-fstype=ext4
            - --extra-create-metadata
          resources: &sidecar-resources
            requests: {cpu: 10m, memory: 32Mi}
          securityContext: *unprivileged
          volumeMounts: [*socket]
        - name: attacher
          image: csi-attacher
          args:
            - --csi-address=/csi/csi.sock
            - --leader-election
            - --timeout=120s
          resources: *sidecar-resources
          securityContext: *unprivileged
          volumeMounts: [*socket]
        - name: resizer
          image: csi-resizer
          args:
            - --csi-address=/csi/csi.sock
            - --leader-election
            - --timeout=120s
            - --handle-volume-inuse-error=false  # volumes grow while in use, so it need not watch pods
          resources: *sidecar-resources
          securityContext: *unprivileged
          volumeMounts: [*socket]
        - name: snapshotter
          image: csi-snapshotter
          args:
            - --csi-address=/csi/csi.sock
            - --leader-election
            - --timeout=120s
          resources: *sidecar-resources
          securityContext: *unprivileged
          volumeMounts: [*socket]
      volumes:
        - name: socket
          emptyDir: {}
        - name: credentials
          secret: {secretName: ashlar-csi}

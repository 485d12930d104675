# An example of QoS limits, which a claim selects with volumeAttributesClassName.
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata:
  name: ashlar-limited
driverName: csi.ashlar.io
parameters:
  iops: "2000"
  bandwidth: 100MiB

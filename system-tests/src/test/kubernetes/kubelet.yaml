apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
authentication:
  anonymous: {enabled: true}
  webhook: {enabled: false}
authorization: {mode: AlwaysAllow}
# The controller's pods do not tolerate this, so nothing tries to pull the sidecars' images.
registerWithTaints:
  - {key: no-registry, effect: NoSchedule}
resolvConf: ""
makeIPTablesUtilChains: false
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 1Mi}
# The kubelet notices an expanded volume when it syncs the pod.
syncFrequency: 20s
volumeStatsAggPeriod: 20s

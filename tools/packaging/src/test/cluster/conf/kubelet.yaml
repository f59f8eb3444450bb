apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
runtimeRequestTimeout: 10m
# Only the cluster's own network reaches the kubelet.
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
cgroupDriver: cgroupfs
clusterDNS: [@NODE@]
clusterDomain: cluster.local
resolvConf: ""
volumePluginDir: @DIR@/plugins
makeIPTablesUtilChains: false
# The kubelet asks for no more than the caller has.
oomScoreAdj: 0
maxOpenFiles: @FILES@
# The machine's swap space and its nearly full disks are no reason to refuse or evict pods, or to delete images.
failSwapOn: false
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 100Mi}

apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clientConnection: {kubeconfig: @DIR@/home/kubeconfig}
mode: nftables
clusterCIDR: 10.244.0.0/24
# With these values, kube-proxy leaves its priority for the OOM killer and the kernel's connection tracking as they are.
oomScoreAdj: 0
conntrack: {maxPerCore: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}

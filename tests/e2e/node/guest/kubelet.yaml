apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {x509: {clientCAFile: /seed/ca.crt}}
tlsCertFile: /seed/kubelet.crt
tlsPrivateKeyFile: /seed/kubelet.key
staticPodPath: /seed/manifests
cgroupDriver: cgroupfs
clusterDNS: [127.0.0.1] # nothing listens there; without the entry each Pod gets a warning
imageGCHighThresholdPercent: 100 # an image could not be pulled again
nodeLeaseDurationSeconds: 8 # a heartbeat every 2 s of the guest's clock, which can be ten times slower than the node controller's
runtimeRequestTimeout: 10m
localStorageCapacityIsolation: false

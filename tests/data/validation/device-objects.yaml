apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: gpu.example.com}
spec:
  extendedResourceName: example.com/gpu
  config: [{opaque: {driver: gpu.example.com, parameters: {sharing: none}}}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: gpus}
spec:
  metadata: {labels: {app: web}}
  spec:
    devices:
      requests:
      - name: main
        exactly:
          deviceClassName: gpu.example.com
          allocationMode: ExactCount
          count: 2
          capacity: {requests: {memory: 1Gi, gpu.example.com/cores: "2"}}
          tolerations: [{key: example.com/hot, operator: Equal, value: mild, effect: NoSchedule}]
      - name: spare
        firstAvailable:
        - {name: large, deviceClassName: gpu.example.com, allocationMode: All}
        - {name: small, deviceClassName: gpu.example.com}
      constraints: [{requests: [main, spare/large], matchAttribute: gpu.example.com/numa}]
      config: [{requests: [main], opaque: {driver: gpu.example.com, parameters: {sharing: time}}}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: gpu}
spec:
  devices:
    requests: [{name: main, exactly: {deviceClassName: gpu.example.com}}]

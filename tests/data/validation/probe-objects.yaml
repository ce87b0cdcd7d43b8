# Valid objects of kinds that `validate` checks only in part. tests/record/kubernetes_versions sets each field of them, to find those that a server drops.
apiVersion: storage.k8s.io/v1
kind: CSINode
metadata: {name: worker}
spec:
  drivers: [{name: disk.example.com, nodeID: worker}]
---
apiVersion: v1
kind: Node
metadata: {name: worker}
spec: {unschedulable: true}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: gpus}
spec:
  driver: gpu.example.com
  nodeName: worker
  pool: {name: worker, generation: 1, resourceSliceCount: 1}
  devices: [{name: gpu-0}]

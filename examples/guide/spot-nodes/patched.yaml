apiVersion: v1
kind: Pod
metadata: {name: build, namespace: ci, labels: {capacity: spot}}
spec:
  containers:
    - {name: build, image: "registry.example.com/shop/build:1.0"}
  tolerations: [{key: spot, operator: Exists}]

apiVersion: v1
kind: Pod
metadata: {name: web, namespace: shop}
spec:
  containers:
    - {name: web, image: "registry.example.com/shop/web:1.0"}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: cache, namespace: shop}
spec:
  replicas: 1
  selector: {matchLabels: {app: cache}}
  template:
    metadata: {labels: {app: cache}}
    spec:
      containers:
        - {name: cache, image: "redis:7"}
---
apiVersion: v1
kind: Pod
metadata: {name: experiment, namespace: sandbox}
spec:
  containers:
    - {name: cache, image: "redis:7"}

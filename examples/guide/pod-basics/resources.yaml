apiVersion: v1
kind: Pod
metadata: {name: web, namespace: shop}
spec:
  containers:
    - {name: web, image: "registry.example.com/shop/web:1.0", resources: {limits: {memory: 256Mi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: search, namespace: shop}
spec:
  containers:
    - {name: search, image: "registry.example.com/shop/search:1.0", resources: {limits: {memory: 8Gi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: logs, namespace: shop}
spec:
  replicas: 1
  selector: {matchLabels: {app: logs}}
  template:
    metadata: {labels: {app: logs}}
    spec:
      containers:
        - {name: logs, image: "registry.example.com/shop/logs:1.0", resources: {limits: {memory: 64Mi}}}
      volumes: [{name: logs, hostPath: {path: /var/log}}]

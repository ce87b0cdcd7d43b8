apiVersion: v1
kind: Pod
metadata: {name: import, namespace: shop}
spec:
  containers:
    - {name: import, image: "registry.example.com/shop/import:1.0"}
status: {phase: Failed}
---
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: shop}
spec:
  containers:
    - {name: web, image: "registry.example.com/shop/web:1.0"}
status: {phase: Running}

apiVersion: v1
kind: Pod
metadata: {name: build, namespace: ci}
spec:
  containers:
    - {name: build, image: "registry.example.com/shop/build:1.0"}
---
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: shop}
spec:
  containers:
    - {name: web, image: "registry.example.com/shop/web:1.0"}

apiVersion: v1
kind: Pod
metadata: {name: fresh, namespace: shop}
spec:
  containers:
    - {name: web, image: "registry.example.com/shop/web:latest", imagePullPolicy: Always}
    - {name: proxy, image: "registry.example.com/shop/proxy:1.0"}
---
apiVersion: v1
kind: Pod
metadata: {name: stale, namespace: shop}
spec:
  containers:
    - {name: web, image: "registry.example.com/shop/web:latest", imagePullPolicy: IfNotPresent}
---
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: shop}
spec:
  containers:
    - {name: web, image: "registry.example.com/shop/web:1.0"}

apiVersion: v1
kind: Pod
metadata: {name: web, namespace: shop}
spec:
  containers:
    - {name: web, image: "registry.example.com/shop/web:1.0", resources: {requests: {cpu: 500m}}}
    - {name: proxy, image: "registry.example.com/shop/proxy:1.0", resources: {requests: {cpu: 50m}}}

apiVersion: v1
kind: ConfigMap
metadata: {name: domains, namespace: platform}
data: {hosts: "shop.example.com,www.example.com"}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, namespace: shop}
spec:
  ingressClassName: public
  rules: [{host: shop.example.com}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: catch-all, namespace: shop}
spec:
  ingressClassName: public
  rules: [{host: www.example.com}, {host: "*.example.com"}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: admin, namespace: shop}
spec:
  ingressClassName: internal
  rules: [{host: admin.example.com}]

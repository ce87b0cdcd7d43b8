apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - {name: web, image: "registry.example.com/shop/web:1.0"}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: cart, namespace: shop}
spec:
  replicas: 1
  selector: {matchLabels: {app: cart}}
  template:
    metadata: {labels: {app: cart}}
    spec:
      containers:
        - {name: cart, image: "registry.example.com/shop/cart:1.0"}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: chess, namespace: games}
spec:
  replicas: 1
  selector: {matchLabels: {app: chess}}
  template:
    metadata: {labels: {app: chess}}
    spec:
      containers:
        - {name: chess, image: "registry.example.com/shop/chess:1.0"}
---
apiVersion: v1
kind: Pod
metadata: {name: import, namespace: shop}
spec:
  containers:
    - {name: import, image: "registry.example.com/shop/import:1.0"}
status: {phase: Succeeded}
---
apiVersion: v1
kind: Pod
metadata: {name: debug-1, namespace: shop}
spec:
  containers:
    - {name: shell, image: "registry.example.com/shop/shell:1.0"}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: store, namespace: shop}
spec:
  ingressClassName: public
  rules: [{host: shop.example.com}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: admin, namespace: shop}
spec:
  ingressClassName: nginx
  rules: [{host: admin.example.com}]

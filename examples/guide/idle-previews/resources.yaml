apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: preview-41}
spec:
  replicas: 0
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - {name: web, image: "registry.example.com/shop/web:1.0"}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: cart, namespace: preview-42}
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
metadata: {name: newsletter, namespace: shop}
spec:
  replicas: 0
  selector: {matchLabels: {app: newsletter}}
  template:
    metadata: {labels: {app: newsletter}}
    spec:
      containers:
        - {name: newsletter, image: "registry.example.com/shop/newsletter:1.0"}

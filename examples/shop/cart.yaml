apiVersion: apps/v1
kind: Deployment
metadata:
  name: cart
  namespace: shop
  labels:
    app: cart
    team: checkout
spec:
  replicas: 3
  selector:
    matchLabels:
      app: cart
  template:
    metadata:
      # The policy team-label checks the Pods too.
      labels: {app: cart, team: checkout}
    spec:
      containers:
        - name: cart
          image: registry.example.com/shop/cart:latest
          ports:
            - containerPort: 8080
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              memory: 256Mi

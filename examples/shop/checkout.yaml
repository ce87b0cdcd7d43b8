apiVersion: apps/v1
kind: Deployment
metadata:
  name: checkout
  namespace: shop
  labels:
    app: checkout
    team: checkout
spec:
  replicas: 12
  selector:
    matchLabels:
      app: checkout
  template:
    metadata:
      # The policy team-label checks the Pods too.
      labels: {app: checkout, team: checkout}
    spec:
      containers:
        - name: checkout
          image: registry.example.com/shop/checkout:3.0.1
          ports:
            - containerPort: 8080
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              memory: 256Mi

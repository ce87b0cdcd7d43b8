apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: shop
  labels:
    app: web
    team: storefront
spec:
  replicas: 4
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      # The policy team-label checks the Pods too.
      labels: {app: web, team: storefront}
    spec:
      containers:
        - name: web
          image: registry.example.com/shop/web:2.14.0
          ports:
            - containerPort: 8080
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              memory: 256Mi

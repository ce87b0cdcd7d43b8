apiVersion: apps/v1
kind: Deployment
metadata:
  name: catalog
  namespace: shop
  labels:
    app: catalog
    team: storefront
spec:
  replicas: 3
  selector:
    matchLabels:
      app: catalog
  template:
    metadata:
      # The policy team-label checks the Pods too.
      labels: {app: catalog, team: storefront}
    spec:
      containers:
        - name: catalog
          image: registry.example.com/shop/catalog:1.9.3
          ports:
            - containerPort: 8080
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              memory: 256Mi

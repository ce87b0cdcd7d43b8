apiVersion: batch/v1
kind: Job
metadata: {name: import, namespace: shop}
spec:
  ttlSecondsAfterFinished: 86400
  template:
    spec:
      restartPolicy: Never
      containers: [{name: import, image: "registry.example.com/shop/import:1.0"}]

apiVersion: batch/v1
kind: Job
metadata: {name: import, namespace: shop}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: import, image: "registry.example.com/shop/import:1.0"}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: backup, namespace: shop}
spec:
  ttlSecondsAfterFinished: 60
  template:
    spec:
      restartPolicy: Never
      containers: [{name: backup, image: "registry.example.com/shop/backup:1.0"}]

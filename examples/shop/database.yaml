apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: database
  namespace: shop
  labels:
    app: database
    team: platform
spec:
  serviceName: database
  replicas: 2
  selector:
    matchLabels:
      app: database
  template:
    metadata:
      # The policy team-label checks the Pods too.
      labels: {app: database, team: platform}
    spec:
      containers:
        - name: postgres
          image: registry.example.com/base/postgres:16.4
          ports:
            - containerPort: 5432
          resources:
            limits:
              memory: 2Gi
          volumeMounts:
            - name: data
              mountPath: /var/lib/postgresql/data
            - name: backup
              mountPath: /backup
      volumes:
        - name: backup
          hostPath:
            path: /mnt/backup
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi

apiVersion: v1
kind: ConfigMap
metadata: {name: claim-size, namespace: platform}
data: {maxSize: 100Gi}

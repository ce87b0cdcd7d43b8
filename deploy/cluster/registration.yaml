# What the replicas share. The Secret is created here so that they need no permission to create Secrets.
apiVersion: coordination.k8s.io/v1
kind: Lease # whoever has its name in it registers the webhooks
metadata: {name: portcullis, namespace: portcullis}
---
apiVersion: v1
kind: Secret
metadata: {name: portcullis-certificate, namespace: portcullis}
type: Opaque

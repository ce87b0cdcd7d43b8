# What the replicas share. The Secret is created here so that they need no permission to create Secrets.
apiVersion: coordination.k8s.io/v1
kind: Lease # whoever has its name in it registers the webhooks
metadata:
  name: portcullis
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labels" . | nindent 4 }}
  {{- /* This pauses the running Pods at once. Argo CD applies no Lease, so the Deployments have --pause-controllers too. */}}
  {{- if (.Values.controllers).paused }}
  annotations: {portcullis/controllers: "off"}
  {{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: portcullis-certificate
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labels" . | nindent 4 }}
type: Opaque

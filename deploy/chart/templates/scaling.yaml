{{- if .Values.autoscaling.enabled }}
# More replicas while each uses half a processor. Without metrics of the cluster it stays at the fewest.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: portcullis
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labels" . | nindent 4 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: portcullis}
  minReplicas: {{ .Values.replicas }}
  maxReplicas: {{ max .Values.replicas .Values.maxReplicas }}
  metrics: [{type: Resource, resource: {name: cpu, target: {type: AverageValue, averageValue: 500m}}}]
{{- end }}

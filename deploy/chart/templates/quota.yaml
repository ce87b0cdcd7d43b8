{{- $class := .Values.priorityClassName }}
{{- if and (has $class (list "system-cluster-critical" "system-node-critical")) .Values.resourceQuota.enabled }}
# GKE admits Pods of a system priority class only in a namespace with a quota for that class. This one sets no real limit.
apiVersion: v1
kind: ResourceQuota
metadata:
  name: portcullis
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labels" . | nindent 4 }}
spec:
  hard: {pods: 1G}
  scopeSelector:
    matchExpressions: [{scopeName: PriorityClass, operator: In, values: [{{ $class }}]}]
{{- end }}

{{- $settings := .Values.grafanaDashboard | default dict }}
{{- if $settings.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: portcullis-dashboard
  namespace: {{ $settings.namespace | default .Release.Namespace | quote }}
  labels: {{- include "portcullis.labelsWith" (list . ($settings.labels | default (dict "grafana_dashboard" "1"))) | nindent 4 }}
  {{- with $settings.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  portcullis.json: {{ .Files.Get "dashboard.json" | quote }}
{{- end }}

{{- $monitor := .Values.serviceMonitor | default dict }}
{{- if $monitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: portcullis
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labelsWith" (list . $monitor.labels) | nindent 4 }}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: portcullis}}
  endpoints:
    - port: webhook
      scheme: https
      path: /metrics
      interval: {{ $monitor.interval | default "30s" }}
      tlsConfig:
        {{- with $monitor.tlsConfig }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        serverName: portcullis.{{ .Release.Namespace }}.svc
        ca: {secret: {name: {{ .Values.tlsSecret | default "portcullis-certificate" | quote }}, key: ca.crt}}
        {{- end }}
      {{- range $field, $value := pick $monitor "relabelings" "metricRelabelings" }}
      {{- with $value }}
      {{ $field }}: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
{{- if eq (include "portcullis.worker" .) "portcullis-controllers" }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: portcullis-controllers
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labelsWith" (list . $monitor.labels) | nindent 4 }}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: portcullis-controllers}}
  podMetricsEndpoints:
    # These Pods cannot read the webhook's certificate, and serve a self-signed one.
    - {port: webhook, scheme: https, path: /metrics, interval: {{ $monitor.interval | default "30s" }}, tlsConfig: {insecureSkipVerify: true}}
{{- end }}
{{- end }}

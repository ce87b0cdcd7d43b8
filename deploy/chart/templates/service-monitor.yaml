{{- define "portcullis.relabelings" -}}
{{- /* The Operator sets `namespace` to that of the Pod, so Prometheus renames ours. */}}
{{- $policyNamespace := dict "action" "replace" "sourceLabels" (list "exported_namespace") "regex" "(.+)" "targetLabel" "policy_namespace" -}}
metricRelabelings: {{- prepend (.metricRelabelings | default list) $policyNamespace | toYaml | nindent 2 }}
{{- with .relabelings }}
relabelings: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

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
      {{- include "portcullis.relabelings" $monitor | nindent 6 }}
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
    - port: webhook
      scheme: https
      path: /metrics
      interval: {{ $monitor.interval | default "30s" }}
      tlsConfig: {insecureSkipVerify: true}
      {{- include "portcullis.relabelings" $monitor | nindent 6 }}
{{- end }}
{{- end }}

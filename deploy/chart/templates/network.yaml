{{- if .Values.networkPolicy.enabled }}
{{- $settings := .Values.networkPolicy }}
{{- range include "portcullis.accounts" . | splitList " " }}
---
# No Pod selector describes the API server, so the rules name ports only.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ . }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "portcullis.labels" $ | nindent 4 }}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/name: {{ . }}}}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{port: webhook}]
      {{- with $settings.ingressFrom }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
  egress:
    - ports:
        {{- range $settings.apiServerPorts | default (list 443 6443 8443) }}
        - port: {{ . }}
        {{- end }}
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}, {port: 5353, protocol: UDP}, {port: 5353, protocol: TCP}] # OpenShift's DNS Pods use 5353
    {{- with $settings.extraEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- include "portcullis.egress" $ | trim | nindent 4 }}
    - ports: [{port: 8053, protocol: UDP}, {port: 8053, protocol: TCP}, {port: 1053, protocol: UDP}, {port: 1053, protocol: TCP}] # the DNS Pods of Gardener and vcluster
      to: [{namespaceSelector: {}}]
{{- end }}
{{- end }}

{{- if .Values.kyvernoCompat }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: portcullis-kyverno-compat
  labels: {{- include "portcullis.labels" . | nindent 4 }}
rules:
  # Not a Role: the chart must also install where the namespace `kyverno` does not exist.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ .Values.kyvernoConfig | default "kyverno" | base | quote }}{{ if .Values.kyvernoSettings }}, portcullis-settings{{ end }}]
    verbs: [get, list, watch]
  # They show whether Kyverno is running.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [kyverno, kyverno-background-controller, kyverno-cleanup-controller, kyverno-reports-controller]
    verbs: [list, watch]
{{- include "portcullis.binding" (list . "portcullis-kyverno-compat" "portcullis-kyverno-compat" (include "portcullis.accounts" .)) }}
{{- with .Values.kyvernoSettings }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: portcullis-settings
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "portcullis.labels" $ | nindent 4 }}
data: {{ toJson . }}
{{- end }}
{{- /* As in Kyverno, a CEL policy is ready only if the resources that it matches can be read. */}}
{{- include "portcullis.binding" (list . "portcullis-view" "view" "portcullis") }}
{{- /* Only with a controller, so that an upgrade alone grants nothing. */}}
{{- if include "portcullis.controllers" . }}
{{- include "portcullis.aggregate" (list . "admission" "portcullis") }}
{{- end }}
{{- end }}

{{- range .Values.extraBindings }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ if .namespace }}RoleBinding{{ else }}ClusterRoleBinding{{ end }}
metadata:
  name: {{ printf "portcullis-extra:%s" .name | quote }}
  {{- with .namespace }}
  namespace: {{ . | quote }}
  {{- end }}
  labels: {{- include "portcullis.labels" $ | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ .roleRef.kind }}, name: {{ .roleRef.name | quote }}}
{{ include "portcullis.subjects" (list $ (join " " .accounts)) }}
{{- end }}

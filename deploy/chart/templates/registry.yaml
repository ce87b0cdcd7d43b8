{{- with include "portcullis.registryFiles" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: portcullis-registry
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "portcullis.labels" $ | nindent 4 }}
data: {{- trim . | nindent 2 }}
{{- end }}
{{- $registry := .Values.registry }}
{{- $secrets := dict }}
{{- range concat ($registry.pullSecrets | default list) ($registry.secrets | default list) }}
{{- $namespace := contains "/" . | ternary (dir .) ($registry.secretNamespace | default $.Release.Namespace) }}
{{- $_ := set $secrets $namespace (append (get $secrets $namespace | default list) (base .)) }}
{{- end }}
{{- range $namespace, $names := $secrets }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: portcullis-registry
  namespace: {{ $namespace | quote }}
  labels: {{- include "portcullis.labels" $ | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [secrets], resourceNames: {{ uniq $names | toJson }}, verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: portcullis-registry
  namespace: {{ $namespace | quote }}
  labels: {{- include "portcullis.labels" $ | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: portcullis-registry}
{{ include "portcullis.subjects" (list $ (include "portcullis.accounts" $)) }}
{{- end }}

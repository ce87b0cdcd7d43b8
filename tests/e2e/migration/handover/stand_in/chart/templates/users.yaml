{{- range $role, $verbs := dict "view" "[get, list, watch]" "admin" "[get, list, watch, create, update, patch, delete]" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $.Release.Name }}:rbac:{{ $role }}:policies
  labels: {{- include "labels" $ | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-{{ $role }}: "true"
rules:
  - {apiGroups: [kyverno.io], resources: [clusterpolicies, policies], verbs: {{ $verbs }}}
  - {apiGroups: [policies.kyverno.io], resources: [validatingpolicies, generatingpolicies, policyexceptions], verbs: {{ $verbs }}}
{{- end }}

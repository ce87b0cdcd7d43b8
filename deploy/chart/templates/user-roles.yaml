{{- if .Values.userRoles }}
{{- range $role, $verbs := dict "view" "[get, list, watch]" "admin" "[create, update, patch, delete]" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: portcullis-users-{{ $role }}
  labels: {{- include "portcullis.labelsWith" (list $ (dict (printf "rbac.authorization.k8s.io/aggregate-to-%s" $role) "true")) | nindent 4 }}
rules:
  - {apiGroups: [kyverno.io], resources: [policies, cleanuppolicies], verbs: {{ $verbs }}}
  - apiGroups: [policies.kyverno.io]
    resources:
      - namespacedvalidatingpolicies
      - namespacedmutatingpolicies
      - namespacedgeneratingpolicies
      - namespaceddeletingpolicies
      - namespacedimagevalidatingpolicies
    verbs: {{ $verbs }}
  {{- if eq $role "view" }}
  - {apiGroups: [kyverno.io], resources: [clusterpolicies, clustercleanuppolicies], verbs: {{ $verbs }}}
  - apiGroups: [policies.kyverno.io]
    resources: [validatingpolicies, mutatingpolicies, generatingpolicies, deletingpolicies, imagevalidatingpolicies, policyexceptions]
    verbs: {{ $verbs }}
  - {apiGroups: [wgpolicyk8s.io], resources: [policyreports, clusterpolicyreports], verbs: {{ $verbs }}}
  - {apiGroups: [openreports.io], resources: [reports, clusterreports], verbs: {{ $verbs }}}
  {{- end }}
{{- end }}
{{- end }}

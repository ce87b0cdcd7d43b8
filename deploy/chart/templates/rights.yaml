{{- $accounts := include "portcullis.accounts" . }}
{{- range $account := splitList " " $accounts }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $account }}
  labels: {{- include "portcullis.labels" $ | nindent 4 }}
rules:
  - apiGroups: [policies.kyverno.io]
    resources:
      - validatingpolicies
      - mutatingpolicies
      - generatingpolicies
      - deletingpolicies
      - imagevalidatingpolicies
      - namespacedvalidatingpolicies
      - namespacedmutatingpolicies
      - namespacedgeneratingpolicies
      - namespaceddeletingpolicies
      - namespacedimagevalidatingpolicies
      - policyexceptions
    verbs: [get, list, watch]
  - apiGroups: [kyverno.io]
    resources: [clusterpolicies, policies, clustercleanuppolicies, cleanuppolicies, policyexceptions, globalcontextentries]
    verbs: [get, list, watch]
  {{- if eq $account "portcullis" }}
  # Readiness of policies.
  - apiGroups: [policies.kyverno.io]
    resources:
      - validatingpolicies/status
      - mutatingpolicies/status
      - generatingpolicies/status
      - imagevalidatingpolicies/status
      - namespacedvalidatingpolicies/status
      - namespacedmutatingpolicies/status
      - namespacedgeneratingpolicies/status
      - namespacedimagevalidatingpolicies/status
    verbs: [patch, update]
  - apiGroups: [kyverno.io]
    resources: [clusterpolicies/status, policies/status, globalcontextentries/status]
    verbs: [patch, update]
  {{- end }}
  # What policies are evaluated with: labels of Namespaces, roles of users, kinds and their fields.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles, rolebindings, clusterroles, clusterrolebindings]
    verbs: [get, list, watch]
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    verbs: [get, list, watch]
  # Policies ask what a user may do.
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
  {{- if eq $account "portcullis" }}
  # Its own webhooks. No name can narrow the right to create.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations]
    verbs: [create]
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations]
    resourceNames: [portcullis]
    verbs: [get, list, watch, update, delete]
  # While Kyverno has webhooks, the status of policies is left to it.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [kyverno-resource-validating-webhook-cfg]
    verbs: [get]
  {{- range $.Values.triggerReads }}
  {{- include "portcullis.ruleFor" . | nindent 2 }}
    verbs: [get]
  {{- end }}
  {{- end }}
  {{- if or $.Values.native (eq $account "portcullis-scan") (($.Values.controllers).reports).enabled }}
  - apiGroups: [admissionregistration.k8s.io]
    resources:
      - validatingadmissionpolicies
      - validatingadmissionpolicybindings
      - mutatingadmissionpolicies
      - mutatingadmissionpolicybindings
    verbs: [get, list, watch]
  {{- end }}
  {{- range concat ($.Values.lookUp | default list) ($.Values.parameters | default list) | uniq }}
  {{- if not (contains "@" .) }}
  {{- include "portcullis.reads" . | nindent 2 }}
  {{- end }}
  {{- end }}
{{- include "portcullis.binding" (list $ $account $account $account) }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: portcullis
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labels" . | nindent 4 }}
rules:
  # Argo CD does not apply Leases, so the replicas create theirs. RBAC cannot limit `create` to a name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [portcullis]
    verbs: [get, update, delete]
  - apiGroups: [""]
    resources: [services]
    resourceNames: [portcullis]
    verbs: [get]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [portcullis-certificate]
    verbs: [get, list, watch, update, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: portcullis
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: portcullis}
subjects: [{kind: ServiceAccount, name: portcullis, namespace: {{ .Release.Namespace }}}]
{{- range .Values.lookUp }}
{{- if contains "@" . }}
{{- $name := first (splitList "@" .) }}
{{- $namespace := last (splitList "@" .) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: portcullis-{{ replace "/" "-" $name }}
  namespace: {{ $namespace | quote }}
  labels: {{- include "portcullis.labels" $ | nindent 4 }}
rules:
  {{- include "portcullis.reads" $name | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: portcullis-{{ replace "/" "-" $name }}
  namespace: {{ $namespace | quote }}
  labels: {{- include "portcullis.labels" $ | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: portcullis-{{ replace "/" "-" $name }}}
{{ include "portcullis.subjects" (list $ $accounts) }}
{{- end }}
{{- end }}

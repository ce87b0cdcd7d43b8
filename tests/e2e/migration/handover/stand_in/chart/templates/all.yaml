{{- define "labels" -}}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/part-of: {{ .Release.Name }}
app.kubernetes.io/version: {{ .Chart.Version }}
{{- end }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: updaterequests.kyverno.io
  labels: {{- include "labels" . | nindent 4 }}
spec:
  group: kyverno.io
  scope: Namespaced
  names: {kind: UpdateRequest, plural: updaterequests}
  versions:
    - {name: v2, served: true, storage: true, subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "labels" . | nindent 4 }}
data:
  resourceFilters: "[*/*,{{ .Release.Namespace }},*] [Event,*,*] [*/*,kube-system,*]"
  webhooks: '{"namespaceSelector":{"matchExpressions":[{"key":"kubernetes.io/metadata.name","operator":"NotIn","values":["kube-system","{{ .Release.Namespace }}"]}]}}'
---
apiVersion: v1
kind: Service
metadata:
  name: kyverno-svc
  labels: {{- include "labels" . | nindent 4 }}
spec:
  selector: {app.kubernetes.io/component: admission-controller}
  ports: [{port: 443, targetPort: 9443}]
{{- range $component, $settings := .Values.components }}
{{- $name := printf "kyverno-%s" $component }}
{{- $labels := printf "%s\napp.kubernetes.io/component: %s" (include "labels" $) $component }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $.Release.Name }}:{{ $component }}
  labels: {{- $labels | nindent 4 }}
rules: {{ $settings.rules | default list | toJson }}
{{- range $role := list (printf "%s:%s" $.Release.Name $component) "view" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $.Release.Name }}:{{ $component }}{{ if eq $role "view" }}:view{{ end }}
  labels: {{- $labels | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role | quote }}}
subjects: [{kind: ServiceAccount, name: {{ $name }}, namespace: {{ $.Release.Namespace }}}]
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  selector: {matchLabels: {app.kubernetes.io/component: {{ $component }}}}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
    spec:
      serviceAccountName: {{ $name }}
      containers:
        - name: controller
          image: stand-in/{{ $settings.program }}:{{ $.Values.version | default $.Chart.AppVersion }}
          args: {{ tpl ($settings.args | default list | toJson) $ }}
          ports: [{containerPort: 9443}]
          env:
            - {name: KYVERNO_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: KYVERNO_DEPLOYMENT, value: {{ $name }}}
            - {name: VERSION, value: {{ $.Values.version | default $.Chart.AppVersion }}}
            - {name: INIT_CONFIG, value: {{ $.Release.Name }}}
          {{- if eq $component "admission-controller" }}
          readinessProbe: {httpGet: {path: /health/readiness, port: 9443, scheme: HTTPS}}
          {{- end }}
{{- end }}

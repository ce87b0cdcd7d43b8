{{- /* The value of --controllers; empty if none is enabled. */}}
{{- define "portcullis.controllers" -}}
{{- $names := list }}
{{- range list "reports" "events" "generate" "mutateExisting" "cleanup" "ttl" "nativePolicies" }}
{{- if dig . "enabled" false ($.Values.controllers | default dict) }}
{{- $names = append $names (kebabcase .) }}
{{- end }}
{{- end }}
{{- join "," $names }}
{{- end }}

{{- /* The Deployment and service account of the background controllers; empty if none is enabled. */}}
{{- define "portcullis.worker" -}}
{{- if not (has (include "portcullis.controllers" .) (list "" "native-policies")) }}
{{- if ((.Values.controllers).deployment).enabled }}portcullis-controllers{{ else }}portcullis{{ end }}
{{- end }}
{{- end }}

{{- /* The value of --update-requests-from; empty if no controller could run them. */}}
{{- define "portcullis.updateRequestsFrom" -}}
{{- if regexMatch "generate|mutate-existing" (include "portcullis.controllers" .) }}
{{- .Values.controllers.updateRequestsFrom | default "" }}
{{- end }}
{{- end }}

{{- /* The service accounts that evaluate policies, separated by spaces. */}}
{{- define "portcullis.accounts" -}}
{{- list "portcullis" (include "portcullis.worker" .) | compact | uniq | join " " }}
{{- if (.Values.scan).enabled }} portcullis-scan{{ end }}
{{- end }}

{{- /* RBAC subjects from (list ROOT ACCOUNTS). */}}
{{- define "portcullis.subjects" -}}
subjects:
  {{- range splitList " " (last .) | uniq }}
  - {kind: ServiceAccount, name: {{ . }}, namespace: {{ (first $).Release.Namespace | quote }}}
  {{- end }}
{{- end }}

{{- /* A ClusterRoleBinding from (list ROOT NAME CLUSTER_ROLE ACCOUNTS). */}}
{{- define "portcullis.binding" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ index . 1 }}
  labels: {{- include "portcullis.labels" (first .) | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ index . 2 }}}
{{ include "portcullis.subjects" . }}
{{- end }}

{{- /* A ClusterRole and its binding from (list ROOT NAME FIELDS ACCOUNTS). */}}
{{- define "portcullis.grant" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ index . 1 }}
  labels: {{- include "portcullis.labels" (first .) | nindent 4 }}
{{ index . 2 | toYaml }}
{{- include "portcullis.binding" (list (first .) (index . 1) (index . 1) (last .)) }}
{{- end }}

{{- /* Grants the ClusterRoles that are labelled for one of Kyverno's controllers, from (list ROOT CONTROLLER ACCOUNTS). */}}
{{- define "portcullis.aggregate" }}
{{- $component := printf "%s-controller" (index . 1) }}
{{- $current := dict (printf "rbac.kyverno.io/aggregate-to-%s" $component) "true" }}
{{- $older := dict "app.kubernetes.io/component" $component "app.kubernetes.io/instance" "kyverno" "app.kubernetes.io/part-of" "kyverno" }}
{{- $rule := dict "clusterRoleSelectors" (list (dict "matchLabels" $current) (dict "matchLabels" $older)) }}
{{- include "portcullis.grant" (list (first .) (printf "portcullis-aggregated-%s" (index . 1)) (dict "aggregationRule" $rule) (last .)) }}
{{- end }}

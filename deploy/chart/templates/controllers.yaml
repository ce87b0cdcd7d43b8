{{- $worker := include "portcullis.worker" . }}
{{- $both := printf "portcullis %s" $worker }}
{{- $deleters := printf "%s portcullis-cleanup" $worker }}
{{- $aggregated := dict }}
{{- $viewers := list }}
{{- range $name, $grant := .Files.Get "controller-rbac.yaml" | fromYaml }}
{{- $settings := get ($.Values.controllers | default dict) $name | default dict }}
{{- if $settings.enabled }}
{{- $accounts := get (dict "reports" $both "events" $both "cleanup" $deleters "ttl" $deleters "nativePolicies" "portcullis") $name | default $worker }}
{{- with $grant.aggregate }}
{{- $_ := set $aggregated . $accounts }}
{{- end }}
{{- if $grant.view }}
{{- $viewers = append $viewers $accounts }}
{{- end }}
{{- with concat ($grant.rules | default list) (and $.Values.kyvernoCompat $grant.kyverno | default list) ($settings.rules | default list) }}
{{- include "portcullis.grant" (list $ (printf "portcullis-%s" (kebabcase $name)) (dict "rules" .) $accounts) }}
{{- end }}
{{- end }}
{{- end }}
{{- range $controller, $accounts := $aggregated }}
{{- include "portcullis.aggregate" (list $ $controller $accounts) }}
{{- end }}
{{- with $viewers }}
{{- include "portcullis.binding" (list $ "portcullis-controllers-view" "view" (join " " .)) }}
{{- end }}
{{- /* Not a Role: the release must still upgrade after Kyverno's namespace is deleted. */}}
{{- if include "portcullis.updateRequestsFrom" . }}
{{- $rule := dict "apiGroups" (list "kyverno.io") "resources" (list "updaterequests") "verbs" (list "get" "list" "delete") }}
{{- include "portcullis.grant" (list . "portcullis-update-requests" (dict "rules" (list $rule)) $worker) }}
{{- end }}
{{- if $aggregated.cleanup }}
---
# No Pod uses it. Cleanup and TTL delete only what it may delete, so they cannot use the permissions of other controllers.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: portcullis-cleanup
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labels" . | nindent 4 }}
automountServiceAccountToken: false
{{- end }}
{{- if $worker }}
{{- $journal := list }}
{{- range until 10 }}
{{- $journal = append $journal (printf "portcullis-journal-%d" .) }}
---
# Pending background work. Created here so that no replica needs permission to create Secrets.
apiVersion: v1
kind: Secret
metadata:
  name: {{ last $journal }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "portcullis.labels" $ | nindent 4 }}
type: Opaque
{{- end }}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: portcullis-controllers
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labels" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: portcullis-controllers
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labels" . | nindent 4 }}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [portcullis-controllers], verbs: [get, update]}
  # It has the annotation that pauses the controllers.
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [portcullis], verbs: [get]}
  - {apiGroups: [""], resources: [secrets], resourceNames: {{ toJson $journal }}, verbs: [get, list, watch, update, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: portcullis-controllers
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: portcullis-controllers}
{{ include "portcullis.subjects" (list . $both) }}
{{- end }}

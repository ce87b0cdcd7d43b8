{{- /*
The values that have no effect, one sentence on each line. Helm prints them as notes. Argo CD and `helm template` show no notes, so the
Deployment has them as an annotation too.
*/}}
{{- define "portcullis.warnings" -}}
{{- range concat (include "portcullis.ignoredValues" . | splitList "\n") (include "portcullis.ignoredEntries" . | splitList "\n") | compact }}
{{ . }}
{{- end }}
{{- end }}

{{- /* Values that differ from their defaults, although other values leave them no effect. */}}
{{- define "portcullis.ignoredValues" -}}
{{- $values := merge dict .Values }}
{{- $controllers := .Values.controllers | default dict }}
{{- $running := include "portcullis.controllers" . | splitList "," | compact }}
{{- $reasons := dict }}

{{- /* Sections with a switch. */}}
{{- range $section := list "registry" "networkPolicy" "scan" "serviceMonitor" "prometheusRule" "grafanaDashboard" }}
{{- $settings := get $values $section | default dict }}
{{- if not $settings.enabled }}
{{- range keys $settings }}
{{- $_ := set $reasons (print $section "." .) (printf "%s.enabled is false" $section) }}
{{- end }}
{{- end }}
{{- end }}
{{- range $name, $settings := $controllers }}
{{- if and (kindIs "map" $settings) (not $settings.enabled) }}
{{- range keys $settings }}
{{- $_ := set $reasons (printf "controllers.%s.%s" $name .) (printf "controllers.%s.enabled is false" $name) }}
{{- end }}
{{- end }}
{{- end }}
{{- if .Values.allowHTTP }}
{{- $_ := unset $reasons "registry.ca" }}
{{- end }}

{{- /* Each row has a value, whether it is ignored, and why. */}}
{{- range list
  (list "maxReplicas" (not .Values.autoscaling.enabled) "autoscaling.enabled is false")
  (list "maxReplicas" (lt (int .Values.maxReplicas) (int .Values.replicas)) "replicas is larger")
  (list "threads" (include "portcullis.hasArgument" (list . "threads")) "arguments has --threads")
  (list "image.tag" (and (kindIs "map" .Values.image) .Values.image.digest) "image.digest is set")
  (list "kyvernoConfig" (not .Values.kyvernoCompat) "kyvernoCompat is false")
  (list "kyvernoSettings" (not .Values.kyvernoCompat) "kyvernoCompat is false. To finish a migration and keep its exemptions, set kyvernoCompat=true and predictKyverno=false")
  (list "predictKyverno" (not .Values.kyvernoCompat) "kyvernoCompat is false")
  (list "selfServiceExceptions" (has "*" (.Values.exceptionNamespaces | default list)) "exceptionNamespaces lets the exceptions of every namespace apply everywhere")
  (list "acceptSecretExposure" (not (include "portcullis.secretLookUps" .)) "no value lets the webhook look up Secrets")
  (list "allowKMS" (not .Values.registry.enabled) "registry.enabled is false")
  (list "allowHTTPInNamespacedPolicies" (not (or .Values.allowHTTP (include "portcullis.hasArgument" (list . "allow-http")))) "allowHTTP names no host")
  (list "networkPolicy.ingressFrom" .Values.hostNetwork "a NetworkPolicy does not apply to Pods with hostNetwork")
  (list "networkPolicy.extraEgress" (and .Values.hostNetwork (eq (include "portcullis.accounts" .) "portcullis")) "a NetworkPolicy does not apply to Pods with hostNetwork")
  (list "controllers.paused" (not $running) "no controller is enabled")
  (list "controllers.deletionGracePeriod" (not (has "generate" $running)) "controllers.generate.enabled is false")
  (list "controllers.updateRequestsFrom" (not (include "portcullis.updateRequestsFrom" .)) "neither controllers.generate nor controllers.mutateExisting is enabled")
  (list "controllers.deployment.enabled" (not (include "portcullis.worker" .)) "no controller is enabled that could run in that Deployment")
  (list "global" (not (contains "/charts/" .Template.BasePath)) "this chart reads no global values") }}
{{- if index . 1 }}
{{- $_ := set $reasons (first .) (last .) }}
{{- end }}
{{- end }}

{{- $defaults := dict "maxReplicas" "10" "threads" "2" "controllers.deployment.replicas" "1" "scan.shards" "4" "scan.parallelism" "0"
  "networkPolicy.apiServerPorts" "[443 6443 8443]" "serviceMonitor.interval" "30s" }}
{{- range $path, $reason := $reasons }}
{{- $value := $values }}
{{- range splitList "." $path }}
{{- $value = get ($value | default dict) . }}
{{- end }}
{{- if not (has (toString $value) (list (get $defaults $path) "" "<nil>" "false" "[]" "map[]")) }}
{{ $path }} has no effect, because {{ $reason }}.
{{- end }}
{{- end }}
{{- /* While it observes, a migration already has the settings that its controllers will need. */}}
{{- if and (not .Values.protectGenerationLabels) (not (has "generate" $running)) (not .Values.observe) }}
protectGenerationLabels has no effect, because controllers.generate.enabled is false.
{{- end }}
{{- if eq (toString .Values.enabled) "false" }}
enabled=false has no effect, because only the `condition` of a parent chart reads it.
{{- end }}
{{- end }}

{{- /* Entries of lists and maps that nothing reads. It fails where the whole value, or the whole release, would enforce nothing. */}}
{{- define "portcullis.ignoredEntries" -}}
{{- $unread := list }}
{{- $spelling := `A key must end in .yaml, .yml or .json, and start with no dot: --set-file 'policies.mine\.yaml=mine.yaml'` }}
{{- range $key, $_ := .Values.policies }}
{{- if not (regexMatch `(?i)^[^.].*\.(yaml|yml|json)$` $key) }}
{{- $unread = append $unread $key }}
The entry {{ quote $key }} of policies is not enforced. {{ $spelling }}.
{{- end }}
{{- end }}
{{- if and $unread (eq (len $unread) (len .Values.policies)) }}
{{- fail (printf "no entry of policies would be enforced: %s. %s" (join ", " $unread) $spelling) }}
{{- end }}

{{- range $name, $list := pick .Values "excludeNamespaces" "exceptionNamespaces" }}
{{- range join "," $list | nospace | splitList "," | compact }}
{{- /* The API server rejects a webhook whose selector has an invalid label value. */}}
{{- if and (eq $name "excludeNamespaces") (not (regexMatch "^[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$" .)) }}
{{- fail (printf "excludeNamespaces: %q is not the name of a namespace. For a pattern, use resourceFilters: [\"[*,%s,*]\"]" . .) }}
{{- else if not (regexMatch `^(\*|[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)$` .) }}
The entry {{ quote . }} of {{ $name }} has no effect, because it is not the name of a namespace.
{{- end }}
{{- end }}
{{- end }}

{{- range .Values.excludeRoles }}
{{- if not (regexMatch "[:*?]" .) }}
The entry {{ quote . }} of excludeRoles has no effect, because it does not have the form NAMESPACE:NAME.
{{- end }}
{{- end }}

{{- range .Values.parameters }}
{{- if contains "@" . }}
The entry {{ quote . }} of parameters has no effect, because parameters are read in all namespaces. Remove the part from @ on.
{{- end }}
{{- end }}

{{- /* While it observes, a migration already names the accounts that its controllers will have. */}}
{{- $accounts := include "portcullis.accounts" . | splitList " " }}
{{- if regexMatch "cleanup|ttl" (include "portcullis.controllers" .) }}
{{- $accounts = append $accounts "portcullis-cleanup" }}
{{- end }}
{{- range $binding := .Values.extraBindings }}
{{- if and (not $.Values.observe) (eq (len (uniq (concat $accounts $binding.accounts))) (len (concat $accounts (uniq $binding.accounts)))) }}
The entry {{ quote $binding.name }} of extraBindings has no effect, because the release has none of its accounts.
{{- end }}
{{- end }}

{{- $both := list "app.kubernetes.io/name" "app.kubernetes.io/part-of" }}
{{- range list
  (list "commonLabels" .Values.commonLabels $both)
  (list "podLabels" .Values.podLabels (list (first $both)))
  (list "serviceMonitor.labels" (.Values.serviceMonitor).labels $both)
  (list "prometheusRule.labels" (.Values.prometheusRule).labels $both)
  (list "grafanaDashboard.labels" (.Values.grafanaDashboard).labels $both) }}
{{- $row := . }}
{{- range $label, $value := index $row 1 }}
{{- if and (has $label (last $row)) (ne $value "portcullis") }}
The entry {{ quote $label }} of {{ first $row }} does not replace the chart's own label, which selectors rely on.
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /*
Helm drops a default that the user sets to null, and `helm upgrade --reuse-values` ignores the defaults of the new chart. A switch that is
on by default must not then read as off. The values of 0.6 and earlier have no triggerReads. Helm renders the templates in reverse
alphabetical order, so this one fails before the others read a missing value.
*/}}
{{- range list "triggerReads" "autoscaling.enabled" "containerPort" "crds.install" "excludeOpenShiftNamespaces" "flowSchema.enabled" "networkPolicy.enabled"
  "podDisruptionBudget.enabled" "priorityClassName" "protectGenerationLabels" "registry.enabled" "resourceQuota.enabled" "threads" }}
{{- $parent := contains "." . | ternary (get $.Values (first (splitList "." .))) $.Values | default dict }}
{{- if not (hasKey $parent (last (splitList "." .))) }}
{{- fail (printf "the value %s is missing: upgrade with --reset-then-reuse-values instead of --reuse-values, and do not set it or its section to null" .) }}
{{- end }}
{{- end }}

{{- /* The number of nodes that surely accept a replica. It is 0 without a cluster, and under a required affinity, which Helm cannot evaluate. */}}
{{- define "portcullis.fittingNodes" -}}
{{- $count := 0 }}
{{- if not ((.Values.affinity).nodeAffinity).requiredDuringSchedulingIgnoredDuringExecution }}
{{- $selector := include "portcullis.nodeSelector" . | fromYaml }}
{{- range $node := (lookup "v1" "Node" "" "").items }}
{{- $labels := $node.metadata.labels | default dict }}
{{- $fits := not $node.spec.unschedulable }}
{{- range $label, $value := $selector }}
{{- $fits = and $fits (hasKey $labels $label) (eq (get $labels $label) $value) }}
{{- end }}
{{- range $taint := $node.spec.taints }}
{{- $tolerated := eq $taint.effect "PreferNoSchedule" }}
{{- range $.Values.tolerations }}
{{- $matches := or (eq (toString .operator) "Exists") (eq (.value | default "") ($taint.value | default "")) }}
{{- $tolerated = or $tolerated (and $matches (eq (.key | default $taint.key) $taint.key) (eq (.effect | default $taint.effect) $taint.effect)) }}
{{- end }}
{{- $fits = and $fits $tolerated }}
{{- end }}
{{- if $fits }}
{{- $count = add1 $count }}
{{- end }}
{{- end }}
{{- end }}
{{- $count }}
{{- end }}

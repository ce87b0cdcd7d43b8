{{- /* Zones are no spread constraint, because the scheduler would then ignore all constraints on a node without a zone label. */}}
{{- define "portcullis.antiAffinity" -}}
podAntiAffinity:
  preferredDuringSchedulingIgnoredDuringExecution:
    - weight: 100
      podAffinityTerm:
        topologyKey: kubernetes.io/hostname
        labelSelector: {matchLabels: {app.kubernetes.io/name: {{ . }}}}
    - weight: 100
      podAffinityTerm:
        topologyKey: topology.kubernetes.io/zone
        labelSelector: {matchLabels: {app.kubernetes.io/name: {{ . }}}}
{{- end }}

{{- /* Where the Pods of one Deployment go. Takes the context and the Deployment's name. */}}
{{- define "portcullis.spreading" -}}
{{- $name := last . }}
{{- $affinity := (first .).Values.affinity | default dict | deepCopy }}
{{- $constraints := (first .).Values.topologySpreadConstraints }}
{{- /* A user's rules about Pods are written for the webhook's replicas. */}}
{{- if ne $name "portcullis" }}
{{- $affinity = pick $affinity "nodeAffinity" }}
{{- $constraints = list }}
{{- end }}
{{- if not (or $constraints $affinity.podAntiAffinity) }}
{{- $affinity = include "portcullis.antiAffinity" $name | fromYaml | merge $affinity }}
{{- end }}
{{- with $affinity }}
affinity: {{- toYaml . | nindent 2 }}
{{- end }}
topologySpreadConstraints:
  {{- with $constraints }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway
    labelSelector: {matchLabels: {app.kubernetes.io/name: {{ $name }}}}
    matchLabelKeys: [pod-template-hash] # in a rollout, the Pods that are about to go do not count
  {{- end }}
{{- end }}

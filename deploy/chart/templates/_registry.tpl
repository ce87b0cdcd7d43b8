{{- /* ConfigMap entries by flag. CAs are read only at startup, so their key changes with them, which restarts the Pods. */}}
{{- define "portcullis.registryFiles" -}}
{{- $registry := .Values.registry }}
{{- range $flag, $text := dict "registry-ca" $registry.ca "trusted-root" $registry.trustedRoot "tuf-root" $registry.tufRoot }}
{{- with $text }}
{{ $flag }}{{ if eq $flag "registry-ca" }}.{{ sha256sum . | trunc 8 }}{{ end }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The flags that `serve` and `scan` share. */}}
{{- define "portcullis.registryArguments" -}}
{{- $registry := .Values.registry }}
{{- range $flag, $value := dict
  "registry-hosts" $registry.hosts
  "image-pull-secrets" $registry.pullSecrets
  "registry-providers" $registry.providers
  "allow-insecure-registry" $registry.allowInsecure
  "tuf-mirror" $registry.tufMirror
  "allow-kms" .Values.allowKMS
  "allow-http" .Values.allowHTTP
  "allow-http-in-namespaced-policies" .Values.allowHTTPInNamespacedPolicies }}
{{- with $value }}
- {{ printf "--%s=%s" $flag (join "," .) | quote }}
{{- end }}
{{- end }}
{{- range $file, $_ := include "portcullis.registryFiles" . | fromYaml }}
- --{{ first (splitList "." $file) }}=/registry/{{ $file }}
{{- end }}
{{- end }}

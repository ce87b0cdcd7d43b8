{{- /* src/controllers/requirements/secret_exposure.cc predicts this file's decision, and must agree with it. */}}

{{- /* From (list ROOT FLAG): the values of that flag in `arguments` and `extraArgs`, joined with commas. */}}
{{- define "portcullis.argumentValues" -}}
{{- $values := (first .).Values }}
{{- $flag := print "--" (last .) }}
{{- $inside := false }}
{{- range concat ($values.arguments | default list) ($values.extraArgs | default list) }}
{{- $word := toString . }}
{{- if hasPrefix "-" $word }}
{{- $inside = eq (first (splitList "=" $word)) $flag }}
{{- $word = trimPrefix $flag $word | trimPrefix "=" }}
{{- end }}
{{- if and $inside $word }}{{ $word }},{{ end }}
{{- end }}
{{- end }}

{{- /* Not empty if a NetworkPolicy keeps some clients away from the webhook. */}}
{{- define "portcullis.limitsIngress" -}}
{{- $peers := .Values.networkPolicy.ingressFrom }}
{{- $limits := and $peers .Values.networkPolicy.enabled (not .Values.hostNetwork) }}
{{- range $peers }}
{{- $allAddresses := and (hasSuffix "/0" (toString (.ipBlock).cidr)) (not (.ipBlock).except) }}
{{- $selects := or (.namespaceSelector).matchLabels (.namespaceSelector).matchExpressions (.podSelector).matchLabels (.podSelector).matchExpressions }}
{{- if or $allAddresses (and (kindIs "map" .namespaceSelector) (not $selects)) }}
{{- $limits = false }}
{{- end }}
{{- end }}
{{- if $limits }}true{{ end }}
{{- end }}

{{- /* Not empty if `parameters` has Secrets. Only then does the webhook get --secret-parameters, whatever RBAC allows its account. */}}
{{- define "portcullis.secretParameters" -}}
{{- range .Values.parameters }}
{{- if regexMatch `^(\*?/)?(secrets|\*)$` . }}true{{ end }}
{{- end }}
{{- end }}

{{- /* Names a setting that lets the webhook look up Secrets, if there is one. Kubernetes expands $(NAME) in an argument, so that may name any resource. */}}
{{- define "portcullis.secretLookUps" -}}
{{- $setting := "" }}
{{- $secrets := `(^|,)(secrets([@,]|$)|[^@,]*\$\()` }}
{{- if regexMatch $secrets (include "portcullis.argumentValues" (list . "look-up") | nospace) }}
{{- $setting = "the argument --look-up" }}
{{- end }}
{{- if include "portcullis.hasArgument" (list . "secret-parameters") }}
{{- $setting = "the argument --secret-parameters" }}
{{- end }}
{{- if include "portcullis.secretParameters" . }}
{{- $setting = "parameters" }}
{{- end }}
{{- if regexMatch $secrets (join "," (.Values.lookUp | default list) | nospace) }}
{{- $setting = "lookUp" }}
{{- end }}
{{- $setting }}
{{- end }}

{{- /* Fails if the webhook may look up Secrets, and only its keys keep strangers out. */}}
{{- define "portcullis.refuseSecretExposure" -}}
{{- $setting := include "portcullis.secretLookUps" . }}
{{- if and $setting (not (or .Values.clientCA (include "portcullis.argumentValues" (list . "client-ca")) (include "portcullis.limitsIngress" .) .Values.acceptSecretExposure)) }}
{{- fail (join "\n" (list
  (printf "%s lets the webhook look up Secrets, and any client that learns a key of the webhook can see what policies look up. Set one of these values:" $setting)
  "- clientCA, so that the webhook answers only the API server. Give the API server its client certificate first (docs/callers.md)."
  "- networkPolicy.ingressFrom, so that only those peers can connect. A wrong ingressFrom locks the API server out. It does not count with hostNetwork, with networkPolicy.enabled=false, or if it allows all addresses or all Pods."
  "- acceptSecretExposure=true, if you accept that risk.")) }}
{{- end }}
{{- end }}

{{- /* The NetworkPolicy rules for what the values turn on: registries, KMS keys, cloud identities, HTTP calls and proxies. */}}
{{- define "portcullis.egress" -}}
{{- $registry := .Values.registry }}
{{- $ports := list }}
{{- $addresses := list }}
{{- range .Values.allowHTTP }}
{{- $addresses = append $addresses . }}
{{- if not (regexMatch ":[0-9]+$" .) }}{{ $ports = concat $ports (list 80 443) }}{{ end }}
{{- end }}
{{- range .Values.extraEnv }}
{{- if and .value (has (upper .name) (list "HTTPS_PROXY" "HTTP_PROXY")) }}
{{- $addresses = append $addresses .value }}
{{- if not (regexMatch ":[0-9]+/?$" .value) }}{{ $ports = append $ports (hasPrefix "socks" .value | ternary 1080 (hasPrefix "https:" .value | ternary 443 80)) }}{{ end }}
{{- end }}
{{- end }}
{{- $verifies := $registry.enabled }}
{{- $providers := $registry.providers | default list }}
{{- if $verifies }}
{{- $ports = concat $ports (list 443) ($registry.allowInsecure | default false | ternary (list 80) list) }}
{{- $addresses = concat $addresses ($registry.hosts | default list) (list ($registry.tufMirror | default "")) }}
{{- range .Values.allowKMS }}
{{- $addresses = append $addresses . }}
{{- if hasPrefix "awskms:" . }}{{ $providers = append $providers "amazon" }}{{ end }}
{{- if hasPrefix "gcpkms:" . }}{{ $providers = append $providers "google" }}{{ end }}
{{- /* Vault's Pods listen on 8200, whatever port their Service has. */}}
{{- if hasPrefix "hashivault:" . }}{{ $ports = append $ports 8200 }}{{ end }}
{{- end }}
{{- range .Values.extraEnv }}
{{- if and $.Values.allowKMS .value (regexMatch "^(VAULT_ADDR|AWS_ENDPOINT_URL(_KMS|_STS)?)$" .name) }}
{{- $addresses = append $addresses .value }}
{{- end }}
{{- end }}
{{- end }}
{{- range $addresses }}
{{- $host := regexReplaceAll "^([a-z0-9]+://)?([^/@]*@)?([^/]*).*$" . "${3}" }}
{{- with regexFind ":[0-9]+$" $host }}{{ $ports = append $ports (trimPrefix ":" . | atoi) }}{{ end }}
{{- end }}
{{- with uniq $ports }}
- ports:
    {{- range . }}
    - port: {{ . }}
    {{- end }}
{{- end }}
{{- if $verifies }}
- ports: [{port: 80}] # OCSP and CRLs, but no metadata service
  to:
    - ipBlock: {cidr: 0.0.0.0/0, except: [169.254.0.0/16, 168.63.129.16/32, 100.100.100.200/32]}
    - ipBlock: {cidr: "2000::/3"}
{{- if has "amazon" $providers }}
- ports: [{port: 80}] # the EKS Pod Identity agent
  to: [{ipBlock: {cidr: 169.254.170.23/32}}, {ipBlock: {cidr: "fd00:ec2::23/128"}}]
{{- end }}
{{- if has "google" $providers }}
- ports: [{port: 80}, {port: 8080}] # GKE's metadata server with Dataplane V2
  to: [{ipBlock: {cidr: 169.254.169.254/32}}]
- ports: [{port: 987}, {port: 988}] # and with Calico
  to: [{ipBlock: {cidr: 169.254.169.252/32}}]
{{- end }}
{{- end }}
{{- end }}

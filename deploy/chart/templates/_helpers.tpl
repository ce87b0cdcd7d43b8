{{- /* Labels from (list ROOT EXTRA). Selectors and the server rely on the first two, so nothing overrides them. */}}
{{- define "portcullis.labelsWith" -}}
{{- $fixed := dict "app.kubernetes.io/name" "portcullis" "app.kubernetes.io/part-of" "portcullis" }}
{{- merge $fixed (last . | default dict) ((first .).Values.commonLabels | default dict) | toYaml }}
{{- end }}

{{- define "portcullis.labels" -}}
{{- include "portcullis.labelsWith" (list . dict) }}
{{- end }}

{{- /* Not empty if Helm itself talks to a cluster, as it also does in Flux. Empty under `helm template`, and so under Argo CD. */}}
{{- define "portcullis.connected" -}}
{{- if lookup "v1" "Namespace" "" "kube-system" }}true{{ end }}
{{- end }}

{{- /* An RBAC rule without its verbs, for a resource that is named as in --look-up. */}}
{{- define "portcullis.ruleFor" -}}
- apiGroups: [{{ contains "/" . | ternary (first (splitList "/" .)) "" | quote }}]
  resources: [{{ last (splitList "/" .) | quote }}]
{{- end }}

{{- /* The RBAC rule to read such a resource. */}}
{{- define "portcullis.reads" -}}
{{ include "portcullis.ruleFor" . }}
  verbs: [get, list, watch]
{{- end }}

{{- /* Container fields that Deployments and Jobs share. */}}
{{- define "portcullis.container" -}}
{{- $image := kindIs "map" .Values.image | ternary .Values.image (dict "repository" .Values.image) }}
{{- /* package/publish gives a released chart its image, as REPOSITORY@DIGEST. */}}
{{- $released := get (.Chart.Annotations | default dict | toJson | fromJson) "portcullis/image" }}
{{- if and $released (not $image.registry) (not $image.repository) }}
{{- $image = merge (dict "repository" (or $image.tag $image.digest | empty | ternary $released (first (splitList "@" $released)))) $image }}
{{- end }}
{{- $reference := list $image.registry ($image.repository | default "portcullis") | compact | join "/" }}
{{- $pinned := regexMatch "[:@]" (base $reference) }}
{{- if and $pinned (or $image.tag $image.digest) }}
{{- fail "image.repository already has a tag or digest: remove it, or unset image.tag and image.digest" }}
{{- end }}
{{- if $image.digest }}
{{- $reference = printf "%s@%s" $reference $image.digest }}
{{- else if not $pinned }}
{{- $reference = printf "%s:%s" $reference ($image.tag | default .Chart.AppVersion) }}
{{- end -}}
image: {{ $reference | quote }}
{{- with $image.pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
{{- with .Values.extraEnv }}
env: {{- toYaml . | nindent 2 }}
{{- end }}
securityContext:
  {{- with .Values.securityContext }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
  {{- /* Many policies look for these in each container, and do not accept them from the Pod. */}}
  {{- with pick (include "portcullis.podSecurityContext" . | fromYaml) "runAsNonRoot" "runAsUser" "runAsGroup" "seccompProfile" }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  privileged: false
  {{- end }}
{{- end }}

{{- /* Pod fields that they share. */}}
{{- define "portcullis.pod" -}}
{{- range $field, $value := pick .Values "imagePullSecrets" "tolerations" }}
{{- with $value }}
{{ $field }}: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
nodeSelector: {{- include "portcullis.nodeSelector" . | nindent 2 }}
securityContext: {{- include "portcullis.podSecurityContext" . | nindent 2 }}
{{- end }}

{{- /* The image exists only for Linux, and the scheduler does not look at images. */}}
{{- define "portcullis.nodeSelector" -}}
{{- $selector := .Values.nodeSelector | default dict | deepCopy }}
{{- set $selector "kubernetes.io/os" (get $selector "kubernetes.io/os" | default "linux") | toYaml }}
{{- end }}

{{- define "portcullis.podSecurityContext" -}}
{{- with .Values.podSecurityContext }}
{{- toYaml . }}
{{- else -}}
runAsNonRoot: true
runAsUser: 65532
runAsGroup: 65532
fsGroup: 65532
seccompProfile: {type: RuntimeDefault}
{{- end }}
{{- end }}

{{- /* Pod metadata from (list ROOT NAME). */}}
{{- define "portcullis.podMetadata" -}}
{{- $values := (first .).Values -}}
labels: {{- merge (dict "app.kubernetes.io/name" (last .)) ($values.podLabels | default dict) ($values.commonLabels | default dict) | toYaml | nindent 2 }}
{{- with $values.podAnnotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "portcullis.resources" -}}
{{- . | default (dict "requests" (dict "cpu" "100m" "memory" "64Mi") "limits" (dict "memory" "512Mi")) | toYaml }}
{{- end }}

{{- /* From (list ROOT FLAG): not empty if `arguments` has that flag. */}}
{{- define "portcullis.hasArgument" -}}
{{- $values := (first .).Values }}
{{- concat ($values.arguments | default list) ($values.extraArgs | default list) | join "\n" | regexFind (printf "(?m)^--%s(=|$)" (last .)) }}
{{- end }}

{{- /* The flags that say which PolicyExceptions count. The server and the scan Job must agree on them. */}}
{{- define "portcullis.exceptionArguments" -}}
{{- with .Values.exceptionNamespaces }}
- {{ printf "--exception-namespace=%s" (join "," .) | quote }}
{{- end }}
{{- if .Values.selfServiceExceptions }}
- --self-service-exceptions
{{- end }}
{{- end }}

{{- /* The same for `scan`, which trusts all exceptions unless it is told otherwise, and does not get `arguments`. */}}
{{- define "portcullis.scanExceptionArguments" }}
- --exception-namespace
- ""
{{- include "portcullis.exceptionArguments" . }}
{{- $arguments := concat (.Values.arguments | default list) (.Values.extraArgs | default list) | join "\n" }}
{{- $arguments = regexReplaceAll "(?m)^--exception(-n|N)amespace[=\n]" $arguments "--exception-namespace=" }}
{{- range regexFindAll "(?m)^--(exception-namespace=.+|self-service-exceptions(=.*)?)$" $arguments -1 }}
- {{ . | quote }}
{{- end }}
{{- end }}

{{- define "portcullis.arguments" -}}
- serve
- --policies=/policies
{{- /* The server rejects these flags when they are repeated. */}}
{{- range $flag, $value := dict "listen" (printf ":%v" .Values.containerPort) "threads" .Values.threads }}
{{- if not (include "portcullis.hasArgument" (list $ $flag)) }}
- --{{ $flag }}={{ $value }}
{{- end }}
{{- end }}
- --in-cluster
- --register={{ .Release.Namespace }}/portcullis
{{- if not (include "portcullis.hasArgument" (list $ "webhook-owner")) }}
- --webhook-owner=portcullis
{{- end }}
{{- if .Values.tlsSecret }}
- --cert=/tls/tls.crt
- --key=/tls/tls.key
{{- end }}
{{- if .Values.clientCA }}
- --client-ca=/client-ca/ca.crt
{{- with .Values.clientName }}
- {{ printf "--client-name=%s" . | quote }}
{{- end }}
{{- else if .Values.clientName }}
{{- fail "clientName authenticates nobody without clientCA: set clientCA, or unset clientName" }}
{{- end }}
{{- include "portcullis.refuseSecretExposure" . }}
{{- range $flag, $list := dict
  "look-up" .Values.lookUp
  "exclude-namespaces" (include "portcullis.excludedNamespaces" . | fromJsonArray)
  "exclude-groups" .Values.excludeGroups
  "exclude-usernames" .Values.excludeUsernames
  "exclude-roles" .Values.excludeRoles
  "exclude-cluster-roles" .Values.excludeClusterRoles }}
{{- with $list }}
- {{ printf "--%s=%s" $flag (join "," .) | quote }}
{{- end }}
{{- end }}
{{- with .Values.resourceFilters }}
- {{ printf "--resource-filters=%s" (join "" .) | quote }}
{{- end }}
{{- if not .Values.registry.enabled }}
- --registry=false
{{- end }}
{{- with .Values.registry.secretNamespace }}
- --secret-namespace={{ . }}
{{- end }}
{{- with .Values.registry.cacheTTL }}
- --image-cache-ttl={{ . }}
{{- end }}
{{- include "portcullis.registryArguments" . }}
{{- if .Values.cachedLookUps }}
- --cached-look-ups
{{- end }}
{{- if and (include "portcullis.secretParameters" .) (not (include "portcullis.hasArgument" (list . "secret-parameters"))) }}
- --secret-parameters
{{- end }}
{{- if .Values.native }}
- --native=evaluate
{{- end }}
{{- include "portcullis.exceptionArguments" . }}
{{- if .Values.kyvernoCompat }}
- --kyverno-compat
{{- with .Values.kyvernoSettings | empty | ternary .Values.kyvernoConfig (printf "%s/portcullis-settings" .Release.Namespace) }}
- --kyverno-config={{ . }}
{{- end }}
{{- if .Values.kyvernoSettings }}
- --kyverno-namespace={{ .Values.kyvernoConfig | default "kyverno/kyverno" | dir }}
{{- end }}
{{- if kindIs "bool" .Values.predictKyverno }}
- --predict-kyverno={{ .Values.predictKyverno }}
{{- end }}
{{- else if and .Values.kyvernoSettings (kindIs "bool" .Values.predictKyverno) }}
{{- fail "without kyvernoCompat, the exemptions in kyvernoSettings would be lost: keep kyvernoCompat=true, and set predictKyverno=false to finish the migration. To drop those exemptions, remove kyvernoSettings" }}
{{- end }}
{{- if .Values.observe }}
{{- if include "portcullis.controllers" . }}
{{- fail "observe changes nothing in the cluster: disable the controllers, or unset observe" }}
{{- end }}
- --observe
{{- end }}
{{- with include "portcullis.controllers" . }}
- --controllers={{ . }}
{{- if $.Values.controllers.paused }}
- --pause-controllers
{{- end }}
{{- if not $.Values.protectGenerationLabels }}
- --protect-generation-labels=false
{{- end }}
{{- $grace := dig "deletionGracePeriod" "" $.Values.controllers | toString }}
{{- if not (has $grace (list "" "<nil>")) }}
- --deletion-grace-period={{ $grace }}
{{- end }}
{{- with include "portcullis.updateRequestsFrom" $ }}
- --update-requests-from={{ . }}
{{- end }}
{{- if regexMatch "cleanup|ttl" . }}
- --cleanup-account=system:serviceaccount:{{ $.Release.Namespace }}:portcullis-cleanup
{{- end }}
{{- end }}
{{- range concat (.Values.arguments | default list) (.Values.extraArgs | default list) }}
- {{ . | quote }}
{{- end }}
{{- end }}

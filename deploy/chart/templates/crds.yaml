{{- /*
Renders only the CRDs of kinds that the cluster does not serve. Beside an aggregated API of the same kind, such as Kyverno's reports-server,
a CRD breaks /openapi/v2. A crds/ directory would not do: Argo CD applies it over Kyverno's CRDs.

- Helm with a cluster creates them as hooks. Hooks are not part of the release, so no upgrade, rollback or uninstall deletes them.
- Argo CD cannot look objects up, but passes the served kinds. It deletes hooks, so there they are ordinary resources that are never pruned.
- Plain `helm template` knows nothing about the cluster and renders none.
*/}}
{{- $served := .Capabilities.APIVersions }}
{{- if and .Values.crds.install ($served.Has "apiextensions.k8s.io/v1/CustomResourceDefinition") }}
{{- $connected := include "portcullis.connected" . }}
{{- /* Discovery lacks the kinds of an aggregated API while it is down. */}}
{{- $aggregated := list }}
{{- range (lookup "apiregistration.k8s.io/v1" "APIService" "" "").items }}
{{- if .spec.service }}
{{- $aggregated = append $aggregated .spec.group }}
{{- end }}
{{- end }}
{{- $crds := list }}
{{- range .Files.Get "policy-crds/crds.yaml" | splitList "\n---\n" }}
{{- $crds = append $crds (fromYaml .) }}
{{- end }}
{{- if ((.Values.controllers).reports).enabled }}
{{- $crds = concat $crds (.Files.Get "report-crds/crds.yaml" | fromYaml).items }}
{{- end }}
{{- range $crd := $crds }}
{{- $present := regexMatch (printf "(?m)^%s/[^/\n]+/%s$" (regexQuoteMeta $crd.spec.group) $crd.spec.names.kind) (join "\n" $served) }}
{{- if $connected }}
{{- $present = or $present (has $crd.spec.group $aggregated) (lookup $crd.apiVersion $crd.kind "" $crd.metadata.name) }}
{{- $_ := set $crd.metadata.annotations "helm.sh/hook" "pre-install,pre-upgrade" }}
{{- end }}
{{- if not $present }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}
{{- end }}

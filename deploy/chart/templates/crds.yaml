{{- /*
Renders only the CRDs that the cluster lacks. A crds/ directory would not do: Argo CD applies it over Kyverno's CRDs.

- Helm with a cluster creates them as hooks. Hooks are not part of the release, so no upgrade, rollback or uninstall deletes them.
- Argo CD cannot look objects up, but passes the served kinds. It deletes hooks, so there they are ordinary resources that are never pruned.
- Plain `helm template` knows nothing about the cluster and renders none.
*/}}
{{- $served := .Capabilities.APIVersions }}
{{- if and (dig "crds" "install" true (merge dict .Values)) ($served.Has "apiextensions.k8s.io/v1/CustomResourceDefinition") }}
{{- $connected := lookup "v1" "Namespace" "" "kube-system" }}
{{- $crds := list }}
{{- range .Files.Get "policy-crds/crds.yaml" | splitList "\n---\n" }}
{{- $crds = append $crds (fromYaml .) }}
{{- end }}
{{- if ((.Values.controllers).reports).enabled }}
{{- $crds = concat $crds (.Files.Get "report-crds/crds.yaml" | fromYaml).items }}
{{- end }}
{{- range $crd := $crds }}
{{- $present := false }}
{{- if $connected }}
{{- $present = lookup $crd.apiVersion $crd.kind "" $crd.metadata.name }}
{{- $_ := set $crd.metadata.annotations "helm.sh/hook" "pre-install,pre-upgrade" }}
{{- else }}
{{- $present = regexMatch (printf "(?m)^%s/[^/\n]+/%s$" (regexQuoteMeta $crd.spec.group) $crd.spec.names.kind) (join "\n" $served) }}
{{- end }}
{{- if not $present }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}
{{- end }}

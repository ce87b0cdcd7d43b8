{{- if and (hasPrefix "v1.20." .Values.version) (not .Values.upgrade.acknowledgeLegacyPoliciesNotEnforced) }}
{{- if and (.Capabilities.APIVersions.Has "kyverno.io/v1/ClusterPolicy") (lookup "kyverno.io/v1" "ClusterPolicy" "" "").items }}
{{- fail "classic policies are stored, and would not run; set upgrade.acknowledgeLegacyPoliciesNotEnforced=true" }}
{{- end }}
{{- end }}

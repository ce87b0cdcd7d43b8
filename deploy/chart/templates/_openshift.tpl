{{- /* The namespaces that the webhooks leave out, as a JSON list. OpenShift runs its networking, DNS and control plane outside kube-system. */}}
{{- define "portcullis.excludedNamespaces" -}}
{{- $names := .Values.excludeNamespaces | default list }}
{{- if and (.Capabilities.APIVersions.Has "security.openshift.io/v1") .Values.excludeOpenShiftNamespaces }}
{{- range list "apiserver" "apiserver-operator" "authentication" "cloud-controller-manager" "cluster-machine-approver" "cluster-version" "controller-manager" "dns" "dns-operator" "etcd" "etcd-operator" "ingress" "kube-apiserver" "kube-apiserver-operator" "kube-controller-manager" "kube-scheduler" "machine-api" "machine-config-operator" "multus" "network-node-identity" "network-operator" "oauth-apiserver" "ovn-kubernetes" "sdn" "service-ca" }}
{{- $names = append $names (print "openshift-" .) }}
{{- end }}
{{- end }}
{{- toJson (uniq $names) }}
{{- end }}

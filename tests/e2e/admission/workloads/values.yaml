# The chart's defaults, with the controllers and permissions that the library's policies need.
acceptSecretExposure: true
lookUp: [configmaps, secrets, pods, services, serviceaccounts, nodes, namespaces, persistentvolumeclaims, resourcequotas, apps/deployments, apps/replicasets,
         apps/statefulsets, policy/poddisruptionbudgets, autoscaling/horizontalpodautoscalers, networking.k8s.io/ingresses, networking.k8s.io/networkpolicies,
         storage.k8s.io/storageclasses, scheduling.k8s.io/priorityclasses]
registry: {allowInsecure: true}
controllers:
  reports: {enabled: true}
  generate:
    enabled: true
    rules: &everything [{apiGroups: ["*"], resources: ["*"], verbs: [get, list, watch, create, update, patch, delete]}]
  mutateExisting: {enabled: true, rules: *everything}
  cleanup: {enabled: true, rules: *everything}

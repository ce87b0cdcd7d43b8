# The chart's values for the suites. The rules are what Kyverno's controllers may do in its own conformance runs.
kyvernoCompat: true
replicas: 1
autoscaling: {enabled: false}
extraArgs: [--log-format=text]
exceptionNamespaces: ["*"]
acceptSecretExposure: true
lookUp: [configmaps, secrets, pods, services, serviceaccounts, nodes, namespaces, apps/deployments, networking.k8s.io/ingresses]
parameters: [rules.example.com/nameconstraints] # two suites grant nothing, but expect no condition beside Ready
userRoles: true
controllers:
  deletionGracePeriod: 0s # the suites expect deletions at once; see README.md
  reports: {enabled: true}
  events: {enabled: true}
  generate:
    enabled: true
    rules:
      - apiGroups: ["*"]
        resources: [secrets, clusterroles, clusterrolebindings, namespaces, nodes, nodes/status, pods]
        verbs: [get, list, create, update, patch, delete]
      - apiGroups: [kyverno.io, policies.kyverno.io]
        resources: ["*"]
        verbs: [get, list, watch, create, update, delete]
  mutateExisting: {enabled: true}
  cleanup:
    enabled: true
    rules: [{apiGroups: [""], resources: [pods], verbs: [list, watch, delete]}]
  ttl: {enabled: true}
  nativePolicies: {enabled: true}

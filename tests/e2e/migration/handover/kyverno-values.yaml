# What the scenario's policies need from Kyverno's chart. The stand-in's chart has the same built in.
features:
  policyExceptions: {enabled: true, namespace: "*"}
  registryClient: {allowInsecure: true}
admissionController:
  rbac: {clusterRole: {extraResources: [{apiGroups: [""], resources: [secrets, nodes], verbs: [get, list, watch]}]}}
backgroundController:
  rbac: {clusterRole: {extraResources: [{apiGroups: [""], resources: [secrets], verbs: [get, list, watch, create, update, patch, delete]}]}}
cleanupController:
  rbac: {clusterRole: {extraResources: [{apiGroups: [""], resources: [configmaps], verbs: [get, list, watch, delete]}]}}

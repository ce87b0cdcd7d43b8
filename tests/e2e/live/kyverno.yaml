# What the suites expect of a Kyverno installation: its namespace and default filters.
apiVersion: v1
kind: Namespace
metadata: {name: kyverno}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: kyverno, namespace: kyverno}
data:
  defaultRegistry: docker.io
  enableDefaultRegistryMutation: "true"
  generateSuccessEvents: "false"
  excludeGroups: system:nodes
  resourceFilters: >-
    [*/*,kyverno,*] [*/*,kube-system,*] [*/*,kube-public,*] [*/*,kube-node-lease,*] [Event,*,*] [Node,*,*] [Node/?*,*,*] [APIService,*,*]
    [APIService/?*,*,*] [TokenReview,*,*] [SubjectAccessReview,*,*] [SelfSubjectAccessReview,*,*] [Binding,*,*] [Pod/binding,*,*]
    [ReplicaSet,*,*] [ReplicaSet/?*,*,*]
  webhooks: '{"namespaceSelector": {"matchExpressions": [{"key": "kubernetes.io/metadata.name", "operator": "NotIn", "values": ["kube-system", "kyverno"]}]}}'

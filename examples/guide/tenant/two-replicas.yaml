apiVersion: policies.kyverno.io/v1
kind: NamespacedValidatingPolicy
metadata: {name: two-replicas, namespace: shop}
spec:
  validationActions: [Warn]
  matchConstraints:
    resourceRules:
      - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments]}
  validations:
    - expression: object.spec.?replicas.orValue(1) >= 2
      message: a single replica is down during every node drain

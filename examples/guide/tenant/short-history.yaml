# Keeps only three old ReplicaSets of each Deployment.
apiVersion: policies.kyverno.io/v1
kind: NamespacedMutatingPolicy
metadata: {name: short-history, namespace: shop}
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments]}
  mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: "Object{spec: Object.spec{revisionHistoryLimit: 3}}"

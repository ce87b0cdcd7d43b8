apiVersion: policies.kyverno.io/v1
kind: DeletingPolicy
metadata: {name: failed-pods}
spec:
  schedule: "0 3 * * *"
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [pods]}]
  conditions:
    - {name: failed, expression: "object.?status.phase.orValue('') == 'Failed'"}

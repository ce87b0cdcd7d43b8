# Deletes the Pods that have succeeded, once an hour.
apiVersion: policies.kyverno.io/v1
kind: NamespacedDeletingPolicy
metadata: {name: finished-pods, namespace: shop}
spec:
  schedule: "0 * * * *"
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [pods]}]
  conditions:
    - {name: succeeded, expression: "object.?status.phase.orValue('') == 'Succeeded'"}

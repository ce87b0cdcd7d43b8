# Forbids the node's network. The policy matches only Pods; autogen rewrites it for their controllers.
apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata:
  name: host-network
spec:
  validationActions: [Deny]
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
  validations:
    - expression: "!object.spec.?hostNetwork.orValue(false)"
      message: Pods must not use the node's network

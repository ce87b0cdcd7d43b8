apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata: {name: own-registry}
spec:
  validationActions: [Deny]
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods, pods/ephemeralcontainers]}
  matchConditions:
    - {name: outside-the-sandbox, expression: "request.namespace != 'sandbox'"}
  variables:
    - name: containers
      expression: object.spec.containers + object.spec.?initContainers.orValue([]) + object.spec.?ephemeralContainers.orValue([])
    - name: foreign
      expression: variables.containers.map(c, c.image).filter(i, !i.startsWith('registry.example.com/'))
  validations:
    - expression: variables.foreign.size() == 0
      messageExpression: "'copy these images to registry.example.com: ' + variables.foreign.join(', ')"

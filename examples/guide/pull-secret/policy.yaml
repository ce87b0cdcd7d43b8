apiVersion: policies.kyverno.io/v1
kind: GeneratingPolicy
metadata: {name: pull-secret}
spec:
  evaluation:
    synchronize: {enabled: true}       # the clones follow their source
    generateExisting: {enabled: true}  # existing Namespaces get one too
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [namespaces]}
  matchConditions:
    - {name: has-a-team, expression: "object.metadata.?labels.team.hasValue()"}
  variables:
    - name: source
      expression: resource.Get('v1', 'secrets', 'platform', 'registry-login')
  generate:
    - expression: generator.Apply(object.metadata.name, [variables.source])

apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata: {name: known-team}
spec:
  validationActions: [Deny]
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [namespaces]}
  variables:
    - name: teams
      expression: resource.Get('v1', 'configmaps', 'platform', 'teams').data
  validations:
    - expression: object.metadata.?labels.team.orValue('') in variables.teams
      message: the label team must be a key of the ConfigMap platform/teams

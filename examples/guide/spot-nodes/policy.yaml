apiVersion: policies.kyverno.io/v1
kind: MutatingPolicy
metadata: {name: spot-nodes}
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  matchConditions:
    - {name: in-ci, expression: "request.namespace == 'ci'"}
  variables:
    - {name: tolerations, expression: "object.spec.?tolerations.orValue([])"}
  mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: "Object{metadata: Object.metadata{labels: {'capacity': 'spot'}}}"
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          variables.tolerations.exists(t, t.?key.orValue('') == 'spot') ? [] : [JSONPatch{
            op: 'add', path: '/spec/tolerations', value: variables.tolerations + [{'key': 'spot', 'operator': 'Exists'}]
          }]

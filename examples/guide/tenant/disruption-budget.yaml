# Gives each new Deployment a PodDisruptionBudget.
apiVersion: policies.kyverno.io/v1
kind: NamespacedGeneratingPolicy
metadata: {name: disruption-budget, namespace: shop}
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments]}
  variables:
    # The values of a map must all have one type, so each is wrapped in dyn().
    - name: budget
      expression: >-
        {
          'apiVersion': dyn('policy/v1'),
          'kind': dyn('PodDisruptionBudget'),
          'metadata': dyn({'name': object.metadata.name}),
          'spec': dyn({'maxUnavailable': dyn(1), 'selector': dyn(object.spec.selector)})
        }
  generate:
    - expression: generator.Apply([variables.budget])

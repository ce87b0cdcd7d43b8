# Images come from our registry and carry a version.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: images
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [CREATE, UPDATE]
        resources: [deployments, statefulsets]
  variables:
    - name: containers
      expression: object.spec.template.spec.containers + object.spec.template.spec.?initContainers.orValue([])
  validations:
    - expression: variables.containers.all(c, c.image.startsWith('registry.example.com/'))
      messageExpression: >-
        'images must come from registry.example.com, found ' +
        variables.containers.filter(c, !c.image.startsWith('registry.example.com/')).map(c, c.image).join(', ')
      reason: Forbidden
    - expression: variables.containers.all(c, !c.image.endsWith(':latest') && c.image.contains(':'))
      message: images need a version other than "latest"
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: images-production
spec:
  policyName: images
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        environment: production

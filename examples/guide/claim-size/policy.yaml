apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: claim-size}
spec:
  paramKind: {apiVersion: v1, kind: ConfigMap}
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [persistentvolumeclaims]}
  matchConditions:
    - name: fast-storage
      expression: object.spec.?storageClassName.orValue('') == 'fast'
  variables:
    - name: size
      expression: string(object.spec.resources.requests.storage)
  validations:
    - expression: quantity(variables.size).compareTo(quantity(params.data.maxSize)) <= 0
      messageExpression: "variables.size + ' is more than the limit of ' + params.data.maxSize"
      reason: Forbidden
  auditAnnotations:
    - {key: size, valueExpression: variables.size}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: claim-size}
spec:
  policyName: claim-size
  validationActions: [Warn, Audit]
  paramRef: {name: claim-size, namespace: platform, parameterNotFoundAction: Deny}
  matchResources:
    namespaceSelector: {matchLabels: {environment: production}}

# While it exists, Kyverno cannot register webhooks.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: portcullis-migration
spec:
  matchConstraints:
    objectSelector:
      matchExpressions: [{key: webhook.kyverno.io/managed-by, operator: Exists}]
    resourceRules:
      - apiGroups: [admissionregistration.k8s.io]
        apiVersions: ["*"]
        operations: [CREATE]
        resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations]
  validations:
    - expression: "false"
      message: Portcullis has taken over from Kyverno. To go back, run rollback.sh
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: portcullis-migration
spec:
  policyName: portcullis-migration
  validationActions: [Deny]

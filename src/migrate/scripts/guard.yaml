# From the cut-over until the rollback or uninstall. No commit can leave the cluster without an engine, or without its policies.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: portcullis-keep-enforcing
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [deployments], resourceNames: [portcullis]}
      # Helm and Argo CD write one of these before they change or prune anything else.
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [configmaps], resourceNames: [portcullis-policies, portcullis-observe]}
      - {apiGroups: [apiextensions.k8s.io], apiVersions: [v1], operations: [DELETE], resources: [customresourcedefinitions]}
  validations:
    - expression: >-
        request.kind.kind != 'Deployment' ||
        !object.spec.template.spec.containers.exists(c, has(c.args) && ('--observe' in c.args || '--observe=true' in c.args))
      message: Kyverno is stopped, so Portcullis must enforce. To go back, run rollback.sh first
    - expression: request.kind.kind != 'ConfigMap' || object.metadata.?annotations[?'portcullis/mode'].orValue('') != 'observe'
      message: Kyverno is stopped, so Portcullis must enforce. To go back, run rollback.sh first
    - expression: request.operation != 'DELETE' || !oldObject.metadata.name.endsWith('.kyverno.io')
      message: Portcullis uses the CRDs of Kyverno. Run uninstall.sh before you remove Kyverno
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: portcullis-keep-enforcing
spec:
  policyName: portcullis-keep-enforcing
  validationActions: [Deny]
---
# Kyverno cannot register webhooks.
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

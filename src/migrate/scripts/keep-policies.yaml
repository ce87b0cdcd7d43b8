# From uninstall.sh until finish.sh, while Kyverno is removed from Git. No tool can prune a policy, an exception or their CRDs.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: portcullis-keep-policies
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [kyverno.io, policies.kyverno.io], apiVersions: ["*"], operations: [DELETE], resources: ["*"]}
      - {apiGroups: [apiextensions.k8s.io], apiVersions: [v1], operations: [DELETE], resources: [customresourcedefinitions]}
    excludeResourceRules:
      - {apiGroups: [kyverno.io], apiVersions: ["*"], operations: [DELETE], resources: [updaterequests]}
  matchConditions:
    - name: of-kyverno
      expression: request.kind.kind != 'CustomResourceDefinition' || oldObject.metadata.name.endsWith('.kyverno.io')
    # Namespaces can still be deleted, and generated or expired policies still go.
    - name: not-a-controller
      expression: >-
        !request.userInfo.username.matches(':(kube-controller-manager|namespace-controller|generic-garbage-collector|portcullis(-controllers|-cleanup)?)$')
  validations:
    - expression: "false"
      message: Policies and exceptions are kept while Kyverno is removed from Git. Keep this one in Git, or run finish.sh first
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: portcullis-keep-policies
spec:
  policyName: portcullis-keep-policies
  validationActions: [Deny]

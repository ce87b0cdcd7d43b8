# Keeps users from changing or deleting generated objects, as Kyverno's --protectManagedResources does.
# The API server enforces this policy itself, also while Portcullis is down.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: protect-generated-objects
spec:
  matchConstraints:
    objectSelector:
      matchExpressions: [{key: generate.kyverno.io/policy-name, operator: Exists}]
    # List the resources that your rules generate. If an operator writes to one of them, exempt its account below.
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE, DELETE], resources: [configmaps, secrets, resourcequotas, limitranges]}
      - {apiGroups: [networking.k8s.io], apiVersions: [v1], operations: [UPDATE, DELETE], resources: [networkpolicies]}
      - {apiGroups: [rbac.authorization.k8s.io], apiVersions: [v1], operations: [UPDATE, DELETE], resources: [roles, rolebindings]}
  matchConditions:
    - name: is-generated
      expression: "'generate.kyverno.io/policy-name' in oldObject.metadata.?labels.orValue({})"
    # An operator may copy the labels of a generated object to one that it manages itself.
    - name: has-no-other-controller
      expression: "!oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.?controller.orValue(false))"
    # Replace `portcullis` with the namespace of your installation. During a migration, add the same condition for Kyverno's.
    - name: not-by-portcullis
      expression: "!request.userInfo.username.startsWith('system:serviceaccount:portcullis:')"
    # Without the namespace controller and the garbage collector, deleting a namespace or an owner would hang.
    - name: not-by-kubernetes
      expression: >-
        !request.userInfo.username.startsWith('system:serviceaccount:kube-system:') &&
        request.userInfo.username != 'system:kube-controller-manager'
  validations:
    # Whoever could remove this policy may also repair or release an object.
    - expression: >-
        authorizer.group('admissionregistration.k8s.io').resource('validatingadmissionpolicies')
        .name('protect-generated-objects').check('delete').allowed()
      messageExpression: >-
        'the policy ' + oldObject.metadata.labels['generate.kyverno.io/policy-name'] + ' manages this object, so change the policy instead'
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: protect-generated-objects
spec:
  policyName: protect-generated-objects
  validationActions: [Deny]

apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: portcullis}
rules:
  - apiGroups: [policies.kyverno.io]
    resources:
      - validatingpolicies
      - mutatingpolicies
      - generatingpolicies
      - deletingpolicies
      - imagevalidatingpolicies
      - namespacedvalidatingpolicies
      - namespacedmutatingpolicies
      - namespacedgeneratingpolicies
      - namespaceddeletingpolicies
      - namespacedimagevalidatingpolicies
      - policyexceptions
    verbs: [get, list, watch]
  - apiGroups: [kyverno.io]
    resources: [clusterpolicies, policies, clustercleanuppolicies, cleanuppolicies, policyexceptions, globalcontextentries]
    verbs: [get, list, watch]
  # Readiness of policies.
  - apiGroups: [policies.kyverno.io]
    resources:
      - validatingpolicies/status
      - mutatingpolicies/status
      - generatingpolicies/status
      - imagevalidatingpolicies/status
      - namespacedvalidatingpolicies/status
      - namespacedmutatingpolicies/status
      - namespacedgeneratingpolicies/status
      - namespacedimagevalidatingpolicies/status
    verbs: [patch, update]
  - apiGroups: [kyverno.io]
    resources: [clusterpolicies/status, policies/status, globalcontextentries/status]
    verbs: [patch, update]
  # What policies are evaluated with: labels of Namespaces, roles of users, kinds and their fields.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles, rolebindings, clusterroles, clusterrolebindings]
    verbs: [get, list, watch]
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    verbs: [get, list, watch]
  # Policies ask what a user may do.
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
  # Its own webhooks. No name can narrow the right to create.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations]
    verbs: [create]
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations]
    resourceNames: [portcullis]
    verbs: [get, list, watch, update, delete]
  # While Kyverno has webhooks, the status of policies is left to it.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [kyverno-resource-validating-webhook-cfg]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: portcullis}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: portcullis}
subjects: [{kind: ServiceAccount, name: portcullis, namespace: portcullis}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: portcullis, namespace: portcullis}
rules:
  # Argo CD does not apply Leases, so the replicas create theirs. RBAC cannot limit `create` to a name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [portcullis]
    verbs: [get, update, delete]
  - apiGroups: [""]
    resources: [services]
    resourceNames: [portcullis]
    verbs: [get]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [portcullis-certificate]
    verbs: [get, list, watch, update, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: portcullis, namespace: portcullis}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: portcullis}
subjects: [{kind: ServiceAccount, name: portcullis, namespace: portcullis}]

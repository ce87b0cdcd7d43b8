# What each enabled controller is granted, in addition to its `rules` value.
#   aggregate: the Kyverno controller whose labelled ClusterRoles apply
#   view:      whether it gets the ClusterRole `view`, to watch the resources that policies match
#   kyverno:   the defaults of Kyverno's chart, granted only with kyvernoCompat
reports:
  aggregate: reports
  view: true
  rules:
    - {apiGroups: [wgpolicyk8s.io], resources: [policyreports, clusterpolicyreports], verbs: &manage [get, list, watch, create, update, patch, delete]}
    - {apiGroups: [openreports.io], resources: [reports, clusterreports], verbs: *manage}
events:
  rules:
    - {apiGroups: [events.k8s.io], resources: [events], verbs: [create, patch]}
generate:
  aggregate: background
  view: true
  rules: &failures # shown in the status of policies
    - {apiGroups: [kyverno.io], resources: [clusterpolicies/status, policies/status], verbs: [update]}
    - apiGroups: [policies.kyverno.io]
      resources: [generatingpolicies/status, namespacedgeneratingpolicies/status, mutatingpolicies/status, namespacedmutatingpolicies/status]
      verbs: [update]
  kyverno:
    - &core {apiGroups: [""], resources: [configmaps, resourcequotas, limitranges], verbs: *manage}
    - &network {apiGroups: [networking.k8s.io], resources: [ingresses, ingressclasses, networkpolicies], verbs: *manage}
    - &rbac {apiGroups: [rbac.authorization.k8s.io], resources: [roles, rolebindings], verbs: *manage}
    - &claims {apiGroups: [resource.k8s.io], resources: [resourceclaims, resourceclaimtemplates], verbs: *manage}
    - &events {apiGroups: ["", events.k8s.io], resources: [events], verbs: [get, list, watch, create, update, patch]}
mutateExisting:
  aggregate: background
  view: true
  rules: *failures
  kyverno:
    - {<<: *core, verbs: &change [get, list, watch, update, patch]}
    - {<<: *network, verbs: *change}
    - {<<: *rbac, verbs: *change}
    - {<<: *claims, verbs: *change}
    - {<<: *events, verbs: *change}
cleanup:
  aggregate: cleanup
  rules:
    - {apiGroups: [kyverno.io], resources: [clustercleanuppolicies/status, cleanuppolicies/status], verbs: [update]}
    - {apiGroups: [policies.kyverno.io], resources: [deletingpolicies/status, namespaceddeletingpolicies/status], verbs: [update]}
ttl:
  aggregate: cleanup
nativePolicies:
  rules:
    - apiGroups: [admissionregistration.k8s.io]
      resources: [validatingadmissionpolicies, validatingadmissionpolicybindings, mutatingadmissionpolicies, mutatingadmissionpolicybindings]
      verbs: [get, list, watch, create, patch, delete]

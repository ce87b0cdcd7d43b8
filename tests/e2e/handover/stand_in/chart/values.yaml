# By component: the executable, its flags, and what it may do beyond the ClusterRole `view`.
components:
  admission-controller:
    program: kyverno
    args: [--enablePolicyException=true, --exceptionNamespace=*, --generateValidatingAdmissionPolicy=true, --registryCredentialHelpers=default]
    rules:
      - {apiGroups: [admissionregistration.k8s.io], resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations], verbs: [get, create, deletecollection]}
      - &policies
        apiGroups: [kyverno.io, policies.kyverno.io]
        resources: [clusterpolicies, clusterpolicies/status, validatingpolicies, validatingpolicies/status, updaterequests, updaterequests/status]
        verbs: &manage [get, list, watch, create, update, patch, delete]
  background-controller:
    program: background-controller
    rules: [*policies, {apiGroups: [""], resources: [configmaps, secrets], verbs: *manage}]
  cleanup-controller: {program: cleanup-controller}
  reports-controller: {program: reports-controller}

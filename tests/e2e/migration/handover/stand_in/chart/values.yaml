version: "" # of the Kyverno to play, such as v1.20.0; if empty, the appVersion
upgrade: {acknowledgeLegacyPoliciesNotEnforced: false}
# By component: the executable, its flags, and what it may do beyond the ClusterRole `view`.
components:
  admission-controller:
    program: kyverno
    args: [--enablePolicyException=true, --exceptionNamespace=*, --generateValidatingAdmissionPolicy=true, --registryCredentialHelpers=default,
           "--backgroundServiceAccountName=system:serviceaccount:{{ .Release.Namespace }}:kyverno-background-controller"]
    rules:
      - {apiGroups: [admissionregistration.k8s.io], resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations], verbs: [get, create, deletecollection]}
      - {apiGroups: [admissionregistration.k8s.io], resources: [validatingadmissionpolicies, validatingadmissionpolicybindings], verbs: [get, create]}
      - {apiGroups: [events.k8s.io], resources: [events], verbs: [create]}
      - &policies
        apiGroups: [kyverno.io, policies.kyverno.io]
        resources: [clusterpolicies, clusterpolicies/status, generatingpolicies, mutatingpolicies, mutatingpolicies/status,
                    validatingpolicies, validatingpolicies/status, updaterequests, updaterequests/status]
        verbs: &manage [get, list, watch, create, update, patch, delete]
  background-controller:
    program: background-controller
    rules: [*policies, {apiGroups: [""], resources: [configmaps, secrets], verbs: *manage}]
  cleanup-controller: {program: cleanup-controller, rules: [{apiGroups: [""], resources: [configmaps], verbs: [get, list, watch, delete]}]}
  reports-controller: {program: reports-controller}

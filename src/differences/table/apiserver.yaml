- id: map-order
  about: The order of maps in CEL macros, and of policies, bindings and parameters
  what: maps have the document's order, and the others go by name; the API server's order is random
  reason: Results are repeatable
  directions: [admits-more, denies-more, other-message]
  recorded:
    - id: map-order
      kind: apiserver
      data: apiserver
      when: {policies.**.messageExpression: "*.map(*"}
      answer: "cpu,memory"
- id: keys-that-are-no-strings
  about: "`object.data[dyn(1)]` on a built-in kind"
  what: the error is "no such key"; the API server's is about an unsupported key
  reason: As for every other map
  directions: [other-message]
  recorded:
    - id: keys-that-are-no-strings
      kind: apiserver
      data: apiserver-2026-12
      when: {policies.**.expression: "*object.*[dyn(1)]*"}
      answer: "no such key: 1"
- id: unbound-policies
  about: A policy without a binding
  what: "`apply` evaluates it with Deny, and warns; the API server does not evaluate it"
  reason: Authors try a policy before they bind it
  directions: [denies-more]
  recorded:
    - id: apply-without-binding
      kind: apply
      data: apiserver
      when: {policies.*.kind: "*AdmissionPolicy", policies.*.spec.policyName: null}
      answer: "server allows; ours: ["
- id: assumed-namespaces
  about: A Namespace that is not among the inputs
  what: offline it is assumed to exist. Needing a label other than `kubernetes.io/metadata.name` is an error, except in the [built-in Namespaces](inputs.md#lookups)
  reason: It may exist in the cluster
  directions: [admits-more]
  recorded:
    - id: apply-without-namespace
      kind: apply
      data: apiserver
      when: {expect.status.message: '*namespaces "*" not found*'}
      answer: 'not found; ours: '
- id: assumed-accounts
  about: A ServiceAccount that is not among the inputs
  what: offline it is assumed to exist, and its token is mounted as `kube-api-access-abcde`
  reason: It may exist in the cluster
  directions: [admits-more]
  recorded:
    - id: apply-without-service-account
      kind: apply
      data: apiserver-2026-12
      when: {expect.status.message: '*serviceaccount "*" not found'}
      answer: 'not found; ours: allowed'

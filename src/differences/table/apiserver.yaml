- id: map-order
  about: The order of a map's keys in CEL macros, and the order of policies, bindings and parameters
  peer: The API server's order is random
  what: Portcullis keeps a map's keys in the order of the document, and sorts the others by name
  reason: The same request should get the same result
  advice: Do not let a policy depend on such an order
  directions: [admits-more, denies-more, other-message]
  scope: offline
  recorded:
    - id: map-order
      kind: apiserver
      data: apiserver
      when: {policies.**.messageExpression: "*.map(*"}
      answer: "cpu,memory"
- id: keys-that-are-no-strings
  about: An index such as `object.data[dyn(1)]` on a built-in kind
  peer: The API server's error is about an unsupported key
  what: Portcullis's error is "no such key"
  reason: Every other map gives that error
  directions: [other-message]
  recorded:
    - id: keys-that-are-no-strings
      kind: apiserver
      data: apiserver-2026-12
      when: {policies.**.expression: "*object.*[dyn(1)]*"}
      answer: "no such key: 1"
- id: unbound-policies
  about: A native policy without a binding
  peer: The API server does not evaluate the policy
  what: "`portcullis apply` warns, and evaluates the policy with the action Deny"
  reason: Authors try a policy before they bind it
  advice: Pass the binding too
  directions: [denies-more]
  recorded:
    - id: apply-without-binding
      kind: apply
      data: apiserver
      when: {policies.*.kind: "*AdmissionPolicy", policies.*.spec.policyName: null}
      answer: "server allows; ours: ["
- id: assumed-namespaces
  about: An object whose Namespace is not among the inputs
  peer: The API server rejects an object whose Namespace does not exist
  what: Offline, Portcullis assumes that the Namespace exists. A policy that needs a label other than `kubernetes.io/metadata.name` gets an error, except in the [built-in Namespaces](inputs.md#lookups)
  reason: The Namespace may exist in the cluster
  advice: Add the Namespace to the inputs
  directions: [admits-more]
  scope: offline
  recorded:
    - id: apply-without-namespace
      kind: apply
      data: apiserver
      when: {expect.status.message: '*namespaces "*" not found*'}
      answer: 'not found; ours: '
- id: assumed-accounts
  about: A Pod whose ServiceAccount is not among the inputs
  peer: The API server rejects a Pod whose ServiceAccount does not exist
  what: Offline, Portcullis assumes that the ServiceAccount exists, and mounts its token as `kube-api-access-abcde`
  reason: The ServiceAccount may exist in the cluster
  directions: [admits-more]
  scope: offline
  recorded:
    - id: apply-without-service-account
      kind: apply
      data: apiserver-2026-12
      when: {expect.status.message: '*serviceaccount "*" not found'}
      answer: 'not found; ours: allowed'

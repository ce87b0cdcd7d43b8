- id: map-order
  about: The order of map keys, policies, bindings and parameters
  peer: The API server uses a random order for all of these
  what: When a CEL expression loops over a map, Portcullis visits the keys in the order in which the document has them. It evaluates policies, bindings and parameters in the order of their names
  reason: The same request should get the same result
  advice: Write your policies so that their result does not depend on the order of map keys or of other policies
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
  what: If an expression indexes a map of a built-in kind with something other than a string, Portcullis's error is "no such key"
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
  what: If a native policy has no binding, `portcullis apply` warns, and evaluates the policy with the action Deny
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
  what: If an object's Namespace is not among your files, Portcullis assumes that it exists. It does not guess the Namespace's labels, so a policy that [needs them](inputs.md#lookups) can end in an error
  reason: The Namespace may exist in the cluster
  advice: Add the Namespace to the files that you pass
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
  what: If a Pod's ServiceAccount is not among your files, Portcullis assumes that it exists. It adds the volume for the account's token to the Pod, under the fixed name `kube-api-access-abcde`
  reason: The ServiceAccount may exist in the cluster
  directions: [admits-more]
  scope: offline
  recorded:
    - id: apply-without-service-account
      kind: apply
      data: apiserver-2026-12
      when: {expect.status.message: '*serviceaccount "*" not found'}
      answer: 'not found; ours: allowed'

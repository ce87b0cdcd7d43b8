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
- id: nan-order
  about: "A native policy compares NaN, as in `double('NaN') > 10.0`"
  peer: Kubernetes 1.37 ends in an error too, but in 1.38 the comparison is false
  what: If a native policy compares NaN with `<`, `<=`, `>` or `>=`, the expression ends in an error in Portcullis, and the policy's `failurePolicy` decides
  reason: A false comparison would let the string `NaN` pass a limit such as `!(double(value) > 10.0)`
  advice: "Before you compare a number that a user wrote as a string, test that it equals itself, as in `double(value) == double(value)`"
  directions: [admits-more, denies-more]
  scope: offline
- id: undeclared-references
  about: The error for an unknown name in a CEL expression
  peer: Kubernetes 1.38 leaves that ending out, and may suggest a similar name
  what: "Portcullis's error for an unknown name ends with `(in container '')`, as in `undeclared reference to 'objct' (in container '')`"
  reason: Kyverno and Kubernetes 1.37 word the error in this way
  directions: [other-message]
  scope: offline
- id: cost-of-errors
  about: The cost of an expression that ends in an error
  peer: Kubernetes 1.38 charges a different cost for some of these expressions
  what: If a part of a native policy's expression ends in an error, Portcullis charges the cost that Kubernetes 1.37 charges
  reason: The cost changes a verdict only if the expression is also close to its cost limit
  directions: [admits-more, denies-more]
  scope: offline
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

- id: evident-mistakes
  about: A kind in the wrong case, an unclosed `{{`, an unknown function, or a removed API version of a matched kind
  what: it is an input error, or a warning in `test`; Kyverno's CLI is silent
  reason: The rule would never apply
  directions: [denies-more]
  recorded:
    - id: golden-misspelt-kinds
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.kinds.*: [pod, deployment, service, configmap, namespace, secret, ingress]}
      answer: "apply exit 2 "
    - id: golden-versions-that-are-gone
      kind: kyverno-golden
      data: kyverno-golden/kyverno-cli
      when: {documents.*.apiVersion: [networking.k8s.io/v1beta1, extensions/v1beta1, batch/v1beta1, policy/v1beta1, apps/v1beta1, apps/v1beta2]}
      answer: "apply exit 2 "
- id: integers-offline
  about: Integers in resources
  what: they are integers; Kyverno's CLI makes them doubles
  reason: As in Kyverno's webhook
  directions: [admits-more, other-message]
  recorded:
    - id: golden-integers
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.expression: "*== int*"}
      answer: "pass ("
    - id: golden-digits-of-integers
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.value: ["900719925474*", "922337203685*"], policies.**.message: "*{{*"}
      answer: ["900719925474099", "922337203685477"]
- id: cluster-scoped-namespace
  about: A namespace on a cluster-scoped object
  what: it is dropped; Kyverno's CLI keeps it
  reason: As in the API server
  directions: [other-object]
  recorded:
    - id: golden-cluster-scoped
      kind: kyverno-golden
      data: kyverno-golden/kyverno-cli
      when: {documents.*.kind: Namespace, documents.*.metadata.namespace: "*"}
      answer: [": pass ()", ": nothing"]
- id: namespaced-offline
  about: A namespaced policy
  what: offline too it applies only to its own namespace, and its `paramRef` cannot name another
  reason: As in Kyverno's webhook
  directions: [admits-more]
- id: runs-go-on
  about: A CEL evaluation error, an invalid test file, or a JSON payload with a list or several documents
  what: each has its own result; Kyverno's CLI aborts or crashes
  reason: One input should not hide the others
  directions: [other-message]
- id: mutation-order-offline
  about: Classic `mutate` rules beside MutatingPolicies
  what: in `apply` MutatingPolicies run first; Kyverno's CLI and `test` run classic rules first
  reason: As in a cluster
  directions: [other-object]
- id: targets-offline
  about: A MutatingPolicy with targets
  what: it changes only the targets; Kyverno's CLI also changes the trigger
  reason: As in Kyverno's webhook
  directions: [other-object]
  recorded:
    - id: golden-targets
      kind: kyverno-golden
      data: kyverno-golden/kyverno-cli
      when: {documents.*.kind: MutatingPolicy, documents.*.spec.targetMatchConstraints: "*"}
      answer: " object "
- id: subresources-offline
  about: Subresources in a Values file
  what: they apply to all policies; Kyverno's CLI has no result for a MutatingPolicy
  reason: As in Kyverno's webhook
  directions: [admits-more]
  recorded:
    - id: golden-subresources
      kind: kyverno-golden
      data: kyverno-golden/kyverno-cli
      when: {documents.*.kind: MutatingPolicy, documents.*.subresources: "*"}
      answer: ["pass (success)", "test exit 0"]
- id: unmatched-image-policies
  about: An image policy that does not match
  what: it is excluded without a registry; Kyverno's CLI contacts the registry first
  reason: As in Kyverno's webhook
  directions: [admits-more]
  recorded:
    - id: golden-image-policies-without-registry
      kind: kyverno-golden
      data: kyverno-golden/kyverno-cli
      when: {documents.*.kind: ImageValidatingPolicy}
      answer: "test exit 0"
- id: empty-test-rows
  about: A test row that compares nothing
  what: it is a warning, and fails with `--strict`; in Kyverno's CLI it passes
  reason: It tests nothing
  directions: [other-message]
- id: selector-wildcards
  about: A wildcard in `--test-case-selector resource=`
  what: it selects matching resources; Kyverno's CLI selects all
  reason: It is a pattern
  directions: [other-message]

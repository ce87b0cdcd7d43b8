- id: evident-mistakes
  about: A kind in the wrong case, an unclosed `{{`, an unknown function, or a removed API version of a matched kind
  peer: Kyverno's CLI says nothing
  what: Portcullis reports an input error, or a warning in `test`
  reason: The rule would never apply
  advice: Correct the field that the message names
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
  peer: Kyverno's CLI turns them into doubles
  what: Portcullis keeps them as integers
  reason: Kyverno's webhook does the same
  advice: Update any test that expects the CLI's result
  directions: [admits-more, other-message]
  scope: offline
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
  peer: Kyverno's CLI keeps the namespace
  what: Portcullis drops the namespace
  reason: The API server does the same
  advice: Remove the namespace from the manifest and from its tests
  directions: [other-object]
  recorded:
    - id: golden-cluster-scoped
      kind: kyverno-golden
      data: kyverno-golden/kyverno-cli
      when: {documents.*.kind: Namespace, documents.*.metadata.namespace: "*"}
      answer: [": pass ()", ": nothing"]
- id: namespaced-offline
  about: A namespaced policy and an object in another namespace
  peer: Kyverno's CLI can apply the policy to that object
  what: Portcullis applies the policy only to its own namespace, and its `paramRef` cannot name another
  reason: Kyverno's webhook does the same
  advice: Give the test's objects the namespace of the policy
  directions: [admits-more]
  scope: offline
- id: runs-go-on
  about: A CEL evaluation error, an invalid test file, or a JSON payload with a list or several documents
  peer: Kyverno's CLI aborts or crashes
  what: Portcullis gives that input a result of its own, and goes on
  reason: One input should not hide the others
  directions: [other-message]
- id: mutation-order-offline
  about: Classic `mutate` rules beside MutatingPolicies
  peer: Kyverno's CLI runs the classic rules first
  what: "`portcullis apply` runs MutatingPolicies first, while `portcullis test` keeps the order of Kyverno's CLI"
  reason: In a cluster, MutatingPolicies run first
  advice: Use `apply` to see what a cluster would store
  directions: [other-object]
- id: targets-offline
  about: A MutatingPolicy with targets
  peer: Kyverno's CLI also changes the object that triggers the policy
  what: Portcullis changes only the targets
  reason: Kyverno's webhook does the same
  advice: Update any test that expects a changed trigger
  directions: [other-object]
  recorded:
    - id: golden-targets
      kind: kyverno-golden
      data: kyverno-golden/kyverno-cli
      when: {documents.*.kind: MutatingPolicy, documents.*.spec.targetMatchConstraints: "*"}
      answer: " object "
- id: subresources-offline
  about: Subresources in a Values file
  peer: Kyverno's CLI has no result for a MutatingPolicy
  what: Portcullis applies them to policies of every kind
  reason: Kyverno's webhook does the same
  advice: Add the expected results to your tests
  directions: [admits-more]
  scope: offline
  recorded:
    - id: golden-subresources
      kind: kyverno-golden
      data: kyverno-golden/kyverno-cli
      when: {documents.*.kind: MutatingPolicy, documents.*.subresources: "*"}
      answer: ["pass (success)", "test exit 0"]
- id: unmatched-image-policies
  about: An image policy that does not match the object
  peer: Kyverno's CLI contacts the registry before it finds that out
  what: Portcullis skips the policy without contacting a registry
  reason: Kyverno's webhook does the same
  directions: [admits-more]
  scope: offline
  recorded:
    - id: golden-image-policies-without-registry
      kind: kyverno-golden
      data: kyverno-golden/kyverno-cli
      when: {documents.*.kind: ImageValidatingPolicy}
      answer: "test exit 0"
- id: empty-test-rows
  about: An expected result in a test that compares nothing
  peer: In Kyverno's CLI it passes
  what: Portcullis warns, and fails with `--strict`
  reason: It tests nothing
  advice: Correct the names of the policy, rule and resource in that result
  directions: [other-message]
- id: selector-wildcards
  about: A wildcard in `--test-case-selector resource=`
  peer: Kyverno's CLI selects all resources
  what: Portcullis selects the resources that match
  reason: The value is a pattern
  directions: [other-message]

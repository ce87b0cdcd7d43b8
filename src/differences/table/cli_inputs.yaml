- id: evident-mistakes
  about: Clear mistakes in a policy
  peer: Kyverno's CLI does not mention these mistakes
  what: Portcullis reports an input error for a kind in the wrong case, an unclosed `{{`, an unknown function, or an API version that has been removed. `portcullis test` only warns of them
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
  peer: Kyverno's CLI turns it into a floating-point number, so a CEL expression can give another result there
  what: "Portcullis keeps a whole number in a manifest, such as `replicas: 3`, as an integer"
  reason: Kyverno keeps integers too when it runs in a cluster
  advice: Update any test that expects the result of Kyverno's CLI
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
  what: If the manifest of a cluster-scoped object has a namespace, Portcullis drops that namespace
  reason: The API server drops it too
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
  peer: Kyverno's CLI can apply the policy to objects in other namespaces
  what: Portcullis applies a namespaced policy only to objects in the policy's own namespace, and takes the policy's parameters only from there
  reason: In a cluster, Kyverno also keeps such a policy to its namespace
  advice: In your tests, put the objects into the same namespace as the policy
  directions: [admits-more]
  scope: offline
- id: runs-go-on
  about: One input that cannot be evaluated
  peer: Kyverno's CLI aborts or crashes
  what: Portcullis gives a result for an input that it cannot evaluate, and goes on with the others. Examples are an error in a CEL expression, an invalid test file, and a JSON payload with several documents or a list
  reason: One input should not hide the others
  directions: [other-message]
- id: mutation-order-offline
  about: Classic `mutate` rules beside MutatingPolicies
  peer: The CLI of Kyverno 1.19 runs the classic rules first
  what: "`portcullis apply` runs MutatingPolicies first, while `portcullis test` keeps the order of Kyverno's CLI"
  reason: In a cluster, MutatingPolicies run first
  advice: Use `apply` to see what a cluster would store
  directions: [other-object]
- id: targets-offline
  about: A MutatingPolicy with targets
  peer: The CLI of Kyverno 1.19 also changes the object that triggers the policy
  what: If a MutatingPolicy has targets, Portcullis changes only those
  reason: In a cluster, Kyverno also changes only the targets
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
  peer: The CLI of Kyverno 1.19 gives no result for a MutatingPolicy that matches such a subresource
  what: A test's Values file can declare subresources, such as `pods/status`. Portcullis uses that declaration for every kind of policy
  reason: In a cluster, Kyverno does apply a MutatingPolicy to subresources
  advice: Add the expected results to your tests
  directions: [admits-more]
  scope: offline
  recorded:
    - id: golden-subresources
      kind: kyverno-golden
      data: kyverno-golden/kyverno-cli
      when: {documents.*.kind: MutatingPolicy, documents.*.subresources: "*"}
      answer: ["pass (success)", "test exit 0"]
- id: registry-flag
  about: Verifying images on the command line
  peer: Kyverno's CLI verifies images without that flag
  what: "`portcullis apply` and `portcullis test` contact a registry only if you pass `--registry`. Without it, a rule that verifies an image does not pass"
  reason: A check of local files should not use the network unless you ask for it
  advice: Pass `--registry`
  directions: [denies-more]
  scope: offline
- id: unmatched-image-policies
  about: An image policy that does not match the object
  peer: The CLI of Kyverno 1.19 can contact the registry first, and then fail although the policy does not apply
  what: If an image policy does not match an object, Portcullis skips the policy without contacting a registry
  reason: In a cluster, Kyverno skips such a policy too
  directions: [admits-more]
  scope: offline
- id: empty-test-rows
  about: An expected result in a test that compares nothing
  peer: In Kyverno's CLI, such a case passes
  what: If an expected result in a test is never compared with a real one, Portcullis warns, and fails with `--strict`
  reason: It tests nothing
  advice: Correct the names of the policy, rule and resource in that result
  directions: [other-message]
- id: overlooked-test-differences
  about: A test whose expected object is missing, or differs in an empty list item
  peer: In Kyverno's CLI, such a test passes
  what: "If no result of a test produces an [expected object](reference/test-files.md#expected-objects), or if only one side has an empty list item such as `ingress: [{}]`, Portcullis warns, and fails with `--strict`"
  reason: The policy does not do what the test describes
  advice: Correct the policy, or the file with the expected objects
  directions: [other-message]
- id: broken-messages-in-tests
  about: A test in which a `messageExpression` ends in an error
  peer: In Kyverno 1.20, a test that expects `fail` does not pass then
  what: If a validation fails and its message cannot be evaluated, the result in Portcullis is still `fail`. A test of that result warns, and fails with `--strict`
  reason: "Under `failurePolicy: Ignore`, the result `error` would admit the violation"
  advice: Pass `--strict` to `portcullis test`
  directions: [other-message]
- id: unnamed-validation-results
  about: The rule name in the result of a ValidatingPolicy
  peer: Kyverno 1.20 calls that rule `validation` everywhere, and 1.19 nowhere
  what: The result of a ValidatingPolicy has the rule name `validation` in PolicyReports, and none in the other outputs of `apply`, in Events and in metrics. A test may call it `validation`
  reason: Stored baselines identify a finding by its policy and rule
  advice: Select such results by the name of their policy
  directions: [other-message]
- id: selector-wildcards
  about: A wildcard in `--test-case-selector resource=`
  peer: Kyverno's CLI selects all resources
  what: With a wildcard in `--test-case-selector resource=`, Portcullis selects the resources that match it
  reason: The value is a pattern
  directions: [other-message]
- id: expected-failures
  about: A test that expects an effect of a rule that does not apply
  peer: In Kyverno's CLI, such a case can pass. Version 1.20 still passes it if a selector leaves the resource out
  what: If a test expects `fail`, `warn` or `error`, and the rule does not apply to the resource, the case fails in Portcullis. So does a case that expects `pass` with a patched or generated object, if the rule applies to none of its resources
  reason: The test would go on passing after the rule was switched off or renamed
  advice: Correct the rule's name or what it matches, or expect `skip`
  directions: [other-message]
  scope: offline

- id: new-objects
  about: A lookup of the object that is being created
  what: offline it is not found; Kyverno's CLI finds it
  reason: As in a cluster
  directions: [admits-more]
  recorded:
    - id: new-objects-are-not-there-yet
      kind: kyverno-golden
      data: kyverno-golden/kyverno-policies
      when: {documents.**.urlPath: "/api*", apply.results.*.result: fail}
      answer: "pass (validation rule '"
- id: list-all-namespaces
  about: "`resource.List` with an empty namespace"
  what: it lists all namespaces by label, and may be empty; Kyverno's CLI lists only cluster-scoped objects, ignores labels, and fails for none
  reason: As in a cluster
  directions: [admits-more, denies-more]
- id: post-offline
  about: "`resource.Post`"
  what: it is an error; Kyverno's CLI panics
  reason: Nothing is created offline
  directions: [other-message]
  recorded:
    - id: post-offline
      kind: cel
      data: cel-kyverno
      when: {expr: ["*resource.post(*", "*resource.Post(*"]}
      answer: "failed to create resource: resource.post is not available offline"
- id: http-offline
  about: "`http.*` without a mocked response"
  what: it is an error, unless `--allow-http` lists the host; Kyverno's CLI uses the network
  reason: A policy file should not reach other hosts unasked
  directions: [denies-more]
- id: unknown-labels
  about: The labels of a Namespace that is neither built in nor among the inputs
  what: they are an error in `apply`; Kyverno's CLI and `test` know only its name
  reason: The result would be a guess
  directions: [denies-more]

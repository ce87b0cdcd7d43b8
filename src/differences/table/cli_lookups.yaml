- id: new-objects
  about: A lookup of the object that is being created
  peer: Kyverno's CLI finds the object
  what: Offline, Portcullis does not find the object
  reason: In a cluster, it does not exist yet either
  advice: Update any test that counts the new object
  directions: [admits-more]
  scope: offline
  recorded:
    - id: new-objects-are-not-there-yet
      kind: kyverno-golden
      data: kyverno-golden/kyverno-policies
      when: {documents.**.urlPath: "/api*", apply.results.*.result: fail}
      answer: "pass (validation rule '"
- id: list-all-namespaces
  about: "`resource.List` with an empty namespace"
  peer: Kyverno's CLI lists only cluster-scoped objects, ignores the labels, and fails if it finds none
  what: Portcullis lists the objects with those labels in all namespaces, and the list may be empty
  reason: A cluster answers in the same way
  advice: Update any test that expects the CLI's result
  directions: [admits-more, denies-more]
  scope: offline
- id: post-offline
  about: "`resource.Post` in an offline run"
  peer: Kyverno's CLI crashes
  what: Portcullis reports an error
  reason: Nothing can be created offline
  directions: [other-message]
  recorded:
    - id: post-offline
      kind: cel
      data: cel-kyverno
      when: {expr: ["*resource.post(*", "*resource.Post(*"]}
      answer: "failed to create resource: resource.post is not available offline"
- id: http-offline
  about: "`http.*` without a mocked response"
  peer: Kyverno's CLI uses the network
  what: Portcullis reports an error
  reason: A policy file should not reach other hosts unless you allow it
  advice: Mock the response, or list the host in `--allow-http`
  directions: [denies-more]
- id: unknown-labels
  about: A policy needs the labels of a Namespace that is neither built in nor among the inputs
  peer: Kyverno's CLI assumes that the Namespace has only the label with its name
  what: "`portcullis apply` reports an error, while `portcullis test` assumes the same as Kyverno's CLI"
  reason: The result would be a guess
  advice: Add the Namespace to the inputs
  directions: [denies-more]

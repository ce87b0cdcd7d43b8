- id: new-objects
  about: A lookup of the object that is being created
  peer: In the CLI of Kyverno 1.19, a classic rule finds it, so a count of objects is one higher there
  what: When Portcullis checks a manifest as a CREATE request, a policy that looks up other objects does not find that manifest itself
  reason: In a cluster, an object does not exist yet while its creation is being checked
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
  peer: Kyverno's CLI lists only cluster-scoped objects, ignores the labels that the call asks for, and fails if it finds nothing
  what: If a policy calls `resource.List` with an empty namespace, Portcullis lists the matching objects of all namespaces. That list may be empty, if your files describe the kind
  reason: Portcullis gives the answer that a cluster would give
  advice: Update any test that expects the result of Kyverno's CLI
  directions: [admits-more, denies-more]
  scope: offline
- id: post-offline
  about: "`resource.Post` in an offline run"
  peer: Kyverno's CLI ends in an internal error
  what: Portcullis reports an error if a policy calls `resource.Post` in a run without a cluster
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
  peer: Kyverno's CLI makes the call
  what: Portcullis reports an error if a policy makes an HTTP call for which you have neither mocked a response nor allowed the host
  reason: A policy file should not reach other hosts unless you allow it
  advice: Mock the response, or list the host in `--allow-http`
  directions: [denies-more]
- id: unknown-labels
  about: The labels of a Namespace that is not among the inputs
  peer: Kyverno's CLI assumes that the Namespace has only the label with its name, and so does `portcullis test`
  what: If a policy needs the labels of a Namespace that is neither built in nor among your files, `portcullis apply` reports an error
  reason: The result would be a guess
  advice: Add the Namespace to the inputs
  directions: [denies-more]

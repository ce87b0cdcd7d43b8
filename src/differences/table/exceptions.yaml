- id: invalid-exceptions
  about: An invalid exception
  peer: Kyverno aborts, or the policy returns an error
  what: Portcullis reports the exception, lets it exempt nothing, and evaluates the policy
  reason: One faulty exception should not block everything that its policy matches
  advice: Correct the exception
  directions: [admits-more, kyverno-fails]
  undetected: An invalid exception is reported as `exception-broken` instead
  recorded:
    - id: golden-bad-exceptions
      kind: kyverno-golden
      data: kyverno-golden
      when: {files.*: "*PolicyException*matchConditions*", expect.results.*.message: "*no such attribute*"}
      answer: ["fail (", "| evaluation | "]
- id: failing-exceptions
  about: An exception whose conditions do not compile, or have an error for a request
  peer: In Kyverno a CEL policy then returns an error, depending on the order of its exceptions
  what: Portcullis rejects an exception that does not compile. One that has an error exempts nothing, and the result names it
  reason: One faulty exception should not block everything that its policy matches
  advice: Correct the condition that the result names
  directions: [admits-more, denies-more, other-object, other-message, kyverno-fails]
  policy: rule.type == 'exception' && rule.family == 'cel' && size(rule.spec.?matchConditions.orValue([])) != 0
  request: >-
    m.request.operation == 'INSTALL' ? m.request.object == rule.document && m.ours.message.contains('spec.matchConditions[') :
    rules.exists(r, r.subject in rule.exempts && (r.type == 'mutate' && r.failurePolicy == 'Ignore' ||
    said.contains(r.policy) && said.contains(r.type == 'mutate' ? 'failed to evaluate policy' : 'failed to load context')))
  recorded:
    - id: failed-exceptions-are-named
      kind: kyverno-admission
      data: kyverno-admission
      when: {exceptions.**.key: "*request.object*"}
      answer: "its conditions cannot be evaluated"
- id: exempt-before-conditions
  about: A match condition has an error for an object that an exception covers, or that the policy leaves out by name
  peer: With Kyverno, the API server denies the request
  what: Portcullis admits the object
  reason: The policy does not apply to it
  directions: [admits-more, other-message, kyverno-fails]
  policy: >-
    rule.family == 'cel' && rule.failurePolicy == 'Fail' && rule.type != 'exception' && size(rule.spec.?matchConditions.orValue([])) != 0 &&
    (rules.exists(r, rule.subject in r.exempts) || rule.fields.exists(f, f.item && f.key in ['resourceNames', 'excludeResourceRules']))
  request: >-
    matched && rule.spec.matchConditions.exists(c, m.kyverno.?message.orValue('').contains("expression '" + c.expression + "' resulted in error"))
- id: faulty-exceptions-stop
  about: A [faulty exception](exceptions.md#when-an-exception-is-faulty) for a policy that generates, mutates existing objects or deletes
  peer: Kyverno often ignores the exception, and acts on the object
  what: Portcullis stops the policy for that object, and reports an error
  reason: The exception may be what protects the object
  advice: Correct or delete the exception
  directions: [other-object]
- id: exceptions-keep-objects
  about: An exception for a policy that deletes or synchronizes
  peer: Kyverno's cleanup ignores exceptions. It also still deletes a clone together with its source, and synchronizes the objects of a GeneratingPolicy
  what: Portcullis leaves alone the objects that the exception matches, and those that were generated for exempt triggers
  reason: The exception may be what protects the object
  advice: Narrow the exception if these objects should still be updated or deleted
  directions: [other-object]
  policy: >-
    rule.type == 'exception' && rules.exists(r, r.type == 'delete' && (r.subject in rule.exempts || r.family == 'classic' &&
    rule.spec.?exceptions.orValue([]).exists(e, e.?policyName.orValue('') in [r.policy, r.ns + '/' + r.policy])) ||
    r.subject in rule.exempts && r.generation.synchronize && (r.family == 'cel' || r.fields.exists(f, f.key in ['clone', 'cloneList'] && f.value != {})))
  request: >-
    m.?change.orValue('') in ['kept', 'not updated', 'not created'] && m.steps.filter(s, s.role == 'exception').reverse()[0].operation == 'WRITE' &&
    (rules.exists(r, r.type == 'delete') || rule.family == 'cel' && m.request.role in ['source', 'downstream', 'policy'] ||
    m.request.role == 'source' && m.request.operation == 'DELETE')
- id: deleting-exception-lists
  about: An exception with `images` or `allowedValues` for a DeletingPolicy
  peer: In Kyverno they exempt the whole object from deletion
  what: In Portcullis, the exception's `images` and `allowedValues` do not exempt the whole object. The policy must read them, or it stops with an error
  reason: They mean the same for every kind of policy
  advice: Remove both fields to exempt the whole object
  directions: [other-object]
  level: attention
  policy: >-
    rule.type == 'exception' && size(rule.spec.?images.orValue([])) + size(rule.spec.?allowedValues.orValue([])) != 0 &&
    rule.spec.?policyRefs.orValue([]).exists(p, p.?kind.orValue('').endsWith('DeletingPolicy'))
- id: exception-operations
  about: A classic exception with `operations`
  peer: Kyverno exempts requests with any operation
  what: In Portcullis the exception exempts only its `operations`, which Kyverno ignores
  reason: An exception should not exempt more than it says
  advice: List every operation that should be exempt, or remove the field
  directions: [denies-more, admits-more, other-object, other-message]
  common: 12
  level: attention
  policy: >-
    rule.type == 'exception' && rule.fields.exists(f, f.path.endsWith('resources/operations') && type(f.value) == list && size(f.value) != 0 &&
    (['CREATE', 'UPDATE'] + rules.filter(r, r.subject + '/' + r.name in rule.exemptsRules).map(r,
    size(r.operations) == 0 && r.type == 'validate' ? r.fields.filter(g, g.key in ['deny', 'cel'] || g.variables).map(g, 'DELETE') +
    r.resources.filter(k, k.matches('/(exec|attach|portforward|proxy|[*])$')).map(k, 'CONNECT') : r.operations).flatten())
    .exists(o, !(o in f.value)))
  request: rule.fields.exists(f, f.path.endsWith('resources/operations') && !f.item && !(m.request.operation in f.value))
- id: exception-pod-security
  about: An exception with `podSecurity` that names a rule without `podSecurity`
  peer: Kyverno exempts the object from that whole rule
  what: In Portcullis, an exception with `podSecurity` does not exempt from rules of another kind
  reason: An exception should not exempt more than it says
  advice: Write a second exception, without `podSecurity`, for those rules
  directions: [denies-more, other-object, other-message]
  level: attention
  policy: >-
    rule.type == 'exception' && size(rule.spec.?podSecurity.orValue([])) != 0 &&
    rules.exists(r, r.subject + '/' + r.name in rule.exemptsRules && !r.spec.?validate.?podSecurity.hasValue())
  request: "true"
- id: expired-exceptions
  about: An expired exception
  peer: Kyverno's CLI still applies the exception
  what: In Portcullis it exempts nothing, also offline
  reason: It exempts nothing in a cluster either
  advice: Extend the exception, or delete it
  directions: [denies-more]
  recorded:
    - id: golden-expired-exceptions
      kind: kyverno-golden
      data: kyverno-golden
      when: {files.*: "*PolicyException*expiresAt*"}
      answer: ["fail (", "| exception | "]
- id: exception-validations
  about: An exception with `spec.validations`
  peer: Kyverno rejects the field
  what: Portcullis exempts the objects for which the validations hold
  reason: Kyverno documents the field
  advice: Use `matchConditions` if the exception must also work in Kyverno
  directions: [admits-more, kyverno-fails]
  policy: rule.type == 'exception' && has(rule.spec.validations)
  recorded:
    - id: golden-controls
      kind: kyverno-golden
      data: kyverno-golden
      when: {files.*: '*PolicyException*"validations"*'}
      answer: "apply exit "
- id: container-exceptions
  about: An exception [for single containers](exceptions.md#one-container)
  peer: Kyverno applies such an exception to nothing
  what: Portcullis exempts the named containers, and checks the rest of the Pod
  reason: Exempting a sidecar should not exempt the application
  advice: Replace such exceptions before you go back to Kyverno
  directions: [admits-more, kyverno-fails]
  undetected: Such an exception is written for Portcullis, and has no effect in Kyverno
- id: exception-authorizer
  about: An exception that reads `authorizer`
  peer: Kyverno cannot evaluate the exception
  what: Portcullis evaluates it
  reason: Kyverno's API reference promises the variable
  directions: [admits-more, kyverno-fails]
  policy: rule.type == 'exception' && rule.calls.exists(c, c in ['check', 'allowed'])

- id: invalid-exceptions
  about: An invalid exception
  what: it is reported and exempts nothing, and the policy is evaluated; Kyverno aborts, or the policy returns an error
  reason: One faulty exception should not block all that its policy matches
  directions: [admits-more]
  recorded:
    - id: golden-bad-exceptions
      kind: kyverno-golden
      data: kyverno-golden
      when: {files.*: "*PolicyException*matchConditions*", expect.results.*.message: "*no such attribute*"}
      answer: ["fail (", "| evaluation | "]
- id: failing-exceptions
  about: An exception that fails to compile or evaluate
  what: it is rejected, or exempts nothing and is named in the result; in Kyverno a CEL policy returns an error, depending on the order of exceptions
  reason: One faulty exception should not block all that its policy matches
  directions: [admits-more, denies-more, other-object, other-message]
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
  about: A match condition fails for an object that an exception covers, or that the policy leaves out by its name
  what: the object is exempt; with Kyverno the API server denies it
  reason: The policy does not apply to it
  directions: [admits-more, other-message]
  policy: >-
    rule.family == 'cel' && rule.failurePolicy == 'Fail' && rule.type != 'exception' && size(rule.spec.?matchConditions.orValue([])) != 0 &&
    (rules.exists(r, rule.subject in r.exempts) || rule.fields.exists(f, f.item && f.key in ['resourceNames', 'excludeResourceRules']))
  request: >-
    matched && rule.spec.matchConditions.exists(c, m.kyverno.?message.orValue('').contains("expression '" + c.expression + "' resulted in error"))
- id: faulty-exceptions-stop
  about: A [faulty exception](exceptions.md#when-an-exception-is-faulty) for a policy that generates, mutates existing objects or deletes
  what: it stops the policy for that object, with an error; Kyverno often ignores it
  reason: The exception may be what protects the object
  directions: [other-object]
- id: exceptions-keep-objects
  about: An exception for a policy that deletes or synchronizes
  what: >-
    the objects that it matches, and those of exempt triggers, are left alone. Kyverno's cleanup ignores exceptions,
    and it still deletes a clone with its source and synchronizes a GeneratingPolicy's objects
  reason: The exception may be what protects the object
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
  what: its `images` and `allowedValues` do not exempt the whole object from deletion, as they do in Kyverno. The policy must read them, or it stops with an error
  reason: They mean the same for every kind of policy
  directions: [other-object]
  level: attention
  policy: >-
    rule.type == 'exception' && size(rule.spec.?images.orValue([])) + size(rule.spec.?allowedValues.orValue([])) != 0 &&
    rule.spec.?policyRefs.orValue([]).exists(p, p.?kind.orValue('').endsWith('DeletingPolicy'))
- id: exception-operations
  about: A classic exception with `operations`
  what: it exempts only its `operations`, which Kyverno ignores
  reason: An exception should not exempt more than it says
  directions: [denies-more, admits-more, other-object, other-message]
  level: attention
  policy: >-
    rule.type == 'exception' && rule.fields.exists(f, f.path.endsWith('resources/operations') && type(f.value) == list && size(f.value) != 0 &&
    (['CREATE', 'UPDATE'] + rules.filter(r, r.subject + '/' + r.name in rule.exemptsRules).map(r,
    size(r.operations) == 0 && r.type == 'validate' ? r.fields.filter(g, g.key in ['deny', 'cel'] || g.variables).map(g, 'DELETE') +
    r.resources.filter(k, k.matches('/(exec|attach|portforward|proxy|[*])$')).map(k, 'CONNECT') : r.operations).flatten())
    .exists(o, !(o in f.value)))
  request: rule.fields.exists(f, f.path.endsWith('resources/operations') && !f.item && !(m.request.operation in f.value))
- id: exception-pod-security
  about: An exception with `podSecurity` for another kind of rule
  what: it has `podSecurity`, so it does not exempt from rules of another kind; Kyverno exempts from those wholly
  reason: An exception should not exempt more than it says
  directions: [denies-more, other-object, other-message]
  level: attention
  policy: >-
    rule.type == 'exception' && size(rule.spec.?podSecurity.orValue([])) != 0 &&
    rules.exists(r, r.subject + '/' + r.name in rule.exemptsRules && !r.spec.?validate.?podSecurity.hasValue())
  request: "true"
- id: expired-exceptions
  about: An expired exception
  what: it exempts nothing; Kyverno's CLI still applies it
  reason: As in a cluster
  directions: [denies-more]
  recorded:
    - id: golden-expired-exceptions
      kind: kyverno-golden
      data: kyverno-golden
      when: {files.*: "*PolicyException*expiresAt*"}
      answer: ["fail (", "| exception | "]
- id: exception-validations
  about: An exception with `spec.validations`
  what: it exempts where they hold; Kyverno rejects the field
  reason: Kyverno documents it
  directions: [admits-more]
  recorded:
    - id: golden-controls
      kind: kyverno-golden
      data: kyverno-golden
      when: {files.*: '*PolicyException*"validations"*'}
      answer: "apply exit "
- id: container-exceptions
  about: An exception [for containers](exceptions.md#one-container)
  what: the policy decides as if the Pod lacked them; Kyverno applies the exception to nothing
  reason: The other containers are still checked
  directions: [admits-more]
- id: exception-authorizer
  about: An exception that reads `authorizer`
  what: it is evaluated; Kyverno cannot evaluate it
  reason: Kyverno's API reference promises the variable
  directions: [admits-more]

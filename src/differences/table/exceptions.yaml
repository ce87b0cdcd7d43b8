- id: invalid-exceptions
  about: An invalid exception
  peer: Kyverno stops the evaluation, or the policy ends in an error
  what: If a PolicyException is invalid, Portcullis reports it, and evaluates the policy as if the exception did not exist
  reason: One faulty exception should not block everything that its policy matches
  advice: Correct the exception
  directions: [admits-more, kyverno-fails]
  undetected: The command does not name this entry. It does report each invalid exception, with the code `exception-broken`
  recorded:
    - id: golden-bad-exceptions
      kind: kyverno-golden
      data: kyverno-golden
      when: {files.*: "*PolicyException*matchConditions*", expect.results.*.message: "*no such attribute*"}
      answer: ["fail (", "| evaluation | "]
- id: failing-exceptions
  about: An error in the conditions of an exception
  peer: In Kyverno, a faulty condition in an exception can make the whole CEL policy end in an error, depending on the order of the policy's exceptions
  what: Portcullis rejects an exception whose conditions do not compile. If a condition ends in an error for one request, the exception does not exempt that request, and the policy's result names the exception
  reason: One faulty exception should not block everything that its policy matches
  advice: Correct the exception that the result names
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
  about: An error in a match condition, for an exempt object
  peer: With Kyverno, that error denies the request
  what: Suppose that a policy does not apply to an object, because an exception covers the object or the policy leaves it out by name. Portcullis admits that object even if one of the policy's match conditions ends in an error for it
  reason: The policy does not apply to the object, so its errors should not matter
  directions: [admits-more, other-message, kyverno-fails]
  policy: >-
    rule.family == 'cel' && rule.failurePolicy == 'Fail' && rule.type != 'exception' && size(rule.spec.?matchConditions.orValue([])) != 0 &&
    (related.exists(r, rule.subject in r.exempts) || rule.fields.exists(f, f.item && f.key in ['resourceNames', 'excludeResourceRules']))
  request: >-
    matched && rule.spec.matchConditions.exists(c, m.kyverno.?message.orValue('').contains("expression '" + c.expression + "' resulted in error"))
- id: faulty-exceptions-stop
  about: A [faulty exception](exceptions.md#when-an-exception-is-faulty) for a policy that generates, mutates existing objects or deletes
  peer: Kyverno often ignores the exception, and acts on the object
  what: If a policy generates, mutates existing objects or deletes, and one of its exceptions is faulty, Portcullis reports an error and leaves alone each object that the exception may match
  reason: The exception may be what protects the object
  advice: Correct or delete the exception
  directions: [other-object]
- id: exceptions-keep-objects
  about: An exception for a policy that deletes or synchronizes
  peer: Kyverno's cleanup ignores exceptions. For an exempt trigger, it still deletes a clone together with its source, and still synchronizes the objects of a GeneratingPolicy
  what: Portcullis does not clean up an object that an exception covers. If an exception covers a trigger, Portcullis also leaves alone the objects that were generated for it, until the trigger or the rule is deleted
  reason: The exception may be what protects the object
  advice: Narrow the exception if these objects should still be updated or deleted
  directions: [other-object]
  policy: >-
    rule.type == 'exception' && related.exists(r, r.type == 'delete' && (r.subject in rule.exempts || r.family == 'classic' &&
    rule.spec.?exceptions.orValue([]).exists(e, e.?policyName.orValue('') in [r.policy, r.ns + '/' + r.policy])) ||
    r.subject in rule.exempts && r.generation.synchronize && (r.family == 'cel' || r.fields.exists(f, f.key in ['clone', 'cloneList'] && f.value != {})))
  request: >-
    m.?change.orValue('') in ['kept', 'not updated', 'not created'] && m.steps.filter(s, s.role == 'exception').reverse()[0].operation == 'WRITE' &&
    (rules.exists(r, r.type == 'delete') || rule.family == 'cel' && m.request.role in ['source', 'downstream', 'policy'] ||
    m.request.role == 'source' && m.request.operation == 'DELETE')
- id: deleting-exception-lists
  about: An exception with `images` or `allowedValues` for a DeletingPolicy
  peer: In Kyverno, such an exception exempts the whole object from deletion
  what: In Portcullis, an exception with `images` or `allowedValues` only passes those lists to the DeletingPolicy. If the policy does not read them, it stops with an error
  reason: The two fields have the same meaning for every kind of policy
  advice: Remove both fields to exempt the whole object
  directions: [other-object]
  level: attention
  policy: >-
    rule.type == 'exception' && size(rule.spec.?images.orValue([])) + size(rule.spec.?allowedValues.orValue([])) != 0 &&
    rule.spec.?policyRefs.orValue([]).exists(p, p.?kind.orValue('').endsWith('DeletingPolicy'))
- id: exception-operations
  about: A classic exception with `operations`
  peer: In Kyverno, it exempts every operation
  what: "An exception for a classic policy exempts only its `operations`, which Kyverno ignores. So in Portcullis, an exception with `operations: [CREATE]` does not exempt an update"
  reason: An exception should not exempt more than it says
  advice: List every operation that should be exempt, or remove `operations` from the exception
  directions: [denies-more, admits-more, other-object, other-message]
  common: 12
  level: attention
  policy: >-
    rule.type == 'exception' && rule.fields.exists(f, f.path.endsWith('resources/operations') && type(f.value) == list && size(f.value) != 0 &&
    (['CREATE', 'UPDATE'] + related.filter(r, r.subject + '/' + r.name in rule.exemptsRules).map(r,
    size(r.operations) == 0 && r.type == 'validate' ? r.fields.filter(g, g.key in ['deny', 'cel'] || g.variables).map(g, 'DELETE') +
    r.resources.filter(k, k.matches('/(exec|attach|portforward|proxy|[*])$')).map(k, 'CONNECT') : r.operations).flatten())
    .exists(o, !(o in f.value)))
  request: rule.fields.exists(f, f.path.endsWith('resources/operations') && !f.item && !(m.request.operation in f.value))
- id: exception-pod-security
  about: An exception with `podSecurity` that names a rule without `podSecurity`
  peer: In Kyverno, it also exempts them from any other rule that it names
  what: In Portcullis, an exception with `podSecurity` exempts objects only from `podSecurity` rules
  reason: An exception should not exempt more than it says
  advice: Write a second exception, without `podSecurity`, for those rules
  directions: [denies-more, other-object, other-message]
  level: attention
  policy: >-
    rule.type == 'exception' && size(rule.spec.?podSecurity.orValue([])) != 0 &&
    related.exists(r, r.subject + '/' + r.name in rule.exemptsRules && !r.spec.?validate.?podSecurity.hasValue())
  request: "true"
- id: expired-exceptions
  about: An expired exception
  peer: Kyverno's CLI still applies the exception
  what: In Portcullis, an expired exception exempts nothing, also when you check files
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
  peer: Kyverno 1.19 rejects an exception with this field, and Kyverno 1.20 honours it only for ValidatingPolicies
  what: Portcullis accepts a PolicyException with `spec.validations`, and exempts only the objects that pass those validations, whatever kind of CEL policy it names
  reason: An exception should never exempt more than it says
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
  about: An exception for single containers
  peer: Kyverno does not have this feature, so such an exception exempts nothing there
  what: With an [exception for single containers](exceptions.md#one-container), Portcullis exempts the named containers and checks the rest of the Pod
  reason: Exempting a sidecar should not exempt the application
  advice: Before you go back to Kyverno, replace these exceptions with ones for whole Pods
  directions: [admits-more, kyverno-fails]
  policy: >-
    rule.type == 'exception' && 'portcullis/containers' in rule.document.metadata.?annotations.orValue({})
- id: exception-authorizer
  about: An exception that reads `authorizer`
  peer: Kyverno cannot evaluate such an exception
  what: In Portcullis, the conditions of a PolicyException can use `authorizer` to check the permissions of the requesting user
  reason: Kyverno's API reference says that exceptions have this variable
  directions: [admits-more, kyverno-fails]
  policy: rule.type == 'exception' && rule.calls.exists(c, c in ['check', 'allowed'])
- id: exceptions-past-their-ttl
  about: An exception with a TTL label
  peer: Kyverno applies the exception until its cleanup controller deletes it, which needs a permission that is not granted by default
  what: In Portcullis, an exception [stops exempting](exceptions.md#expiry) from validation and image verification when its label `cleanup.kyverno.io/ttl` runs out
  reason: The end of an exception should not depend on a controller's permissions
  advice: Extend the exceptions that you still need. `migrate plan` and `scan` name those that have run out
  directions: [denies-more]
  policy: rule.type == 'exception' && rule.document.metadata.?labels[?'cleanup.kyverno.io/ttl'].hasValue()
- id: exception-evaluation-mode
  about: "An exception with `evaluationMode: JSON`"
  peer: Kyverno ignores the field, so the exception also exempts Kubernetes objects
  what: "In Portcullis, an exception with `evaluationMode: JSON` applies only to policies that evaluate JSON documents"
  reason: An exception should not exempt more than it says
  advice: "Write `evaluationMode: Kubernetes` to exempt objects in a cluster"
  directions: [denies-more, other-object, other-message]
  level: attention
  policy: rule.type == 'exception' && !(rule.spec.?evaluationMode.orValue('') in ['', 'Kubernetes'])
  request: m.request.operation != 'INSTALL'
- id: untrusted-exceptions-stop-deletions
  about: An exception for a DeletingPolicy outside the trusted namespaces
  peer: Kyverno ignores an exception outside its namespace for exceptions, or while exceptions are switched off, and deletes the object
  what: An exception that is not trusted [stops a DeletingPolicy that it names](reference/evaluation/exceptions.md#untrusted-exceptions-for-a-deletingpolicy) with an error, for its own Namespace and every object in it. While no namespace is trusted and self-service is off, it stops the policy everywhere
  reason: The exception may be meant to keep an object, and a deletion cannot be undone
  advice: Move the exception to a namespace in the chart value `exceptionNamespaces`, or delete it
  directions: [other-object]
  policy: >-
    rule.type == 'delete' && rule.family == 'cel' && related.exists(e, e.type == 'exception' && rule.subject in e.exempts)
- id: exceptions-across-namespaces
  about: An exception for the namespaced policy of another namespace, if all namespaces are trusted
  peer: From 1.19.3 and 1.20.1 on, with `--exceptionNamespace=*`, Kyverno applies an exception only to the namespaced policies of its own namespace
  what: In Portcullis, an exception in a trusted namespace applies to the namespaced policies of that name in every namespace
  reason: Otherwise a central exception would stop protecting its objects from a NamespacedDeletingPolicy. Tenants could still switch off every cluster-wide policy
  advice: Trust only your central namespaces, and give the others [self-service exceptions](exceptions.md#self-service)
  directions: [admits-more, other-object]
  level: attention
  undetected: Policy files do not show Kyverno's version and flags. `migrate plan` names each such exception
- id: forbidden-updates
  about: An update that fails the validation of an exception
  peer: Kyverno's API specifies the reason `Invalid` for every request
  what: If an exception's validation has no valid `reason`, Portcullis denies an update with the reason `Forbidden`
  reason: "`kubectl apply --force` answers `Invalid` by deleting the object"
  advice: "Write `reason: Invalid` if a client depends on the status 422"
  directions: [other-message]
  level: attention
  policy: >-
    rule.type == 'exception' && rule.spec.?validations.orValue([]).exists(v,
    !(v.?reason.orValue('') in ['Unauthorized', 'Forbidden', 'Invalid', 'RequestEntityTooLarge']))
- id: pod-security-exclusion-values
  about: A Pod Security exclusion with `values`
  what: In Portcullis, an exclusion of a `podSecurity` rule or exception exempts only the values that it lists. Two exclusions of the host path `/var/log` do not exempt the host path `/`
  peer: In Kyverno 1.19 and 1.20, each exclusion removes the first violation of its field, whatever its value, so two that overlap remove one too many
  reason: An exclusion should not exempt more than it says
  advice: If a denial names a value that the Pod needs, add it to `values`
  directions: [denies-more, other-message]
  policy: rule.fields.exists(f, f.path in ['validate/podSecurity/exclude/values', 'podSecurity/values'])

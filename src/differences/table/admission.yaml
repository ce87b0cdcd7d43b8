- id: malformed-reviews
  about: An AdmissionReview with an unknown operation or a missing object
  peer: Kyverno allows most such requests
  what: Portcullis denies the request
  reason: No policy has judged it
  directions: [denies-more]
  recorded:
    - id: malformed-reviews
      kind: kyverno-admission
      data: kyverno-admission
      when: {review: "*"}
      answer: "malformed request: "
- id: invalid-policies
  about: Writing a policy with unknown fields, or with selectors, rules or condition names that a webhook configuration cannot hold
  peer: Kyverno stores the policy
  what: Portcullis rejects the policy
  reason: It would not be enforced as written
  advice: Run `portcullis check` on your policies, and correct the fields that it names
  directions: [denies-more]
- id: policies-while-down
  about: Writing an invalid policy while the server is down
  peer: Kyverno's webhook blocks the write
  what: The API server stores the policy, and Portcullis [reports it](server.md#invalid-policies) when it is back
  reason: You must be able to repair policies during an outage
  advice: Run `portcullis check` before you apply a policy
  directions: [admits-more]
  undetected: It depends on when a policy is written
- id: nested-foreach-context
  about: "`context` in a nested `foreach`"
  peer: Kyverno rejects a policy that uses a variable from that context
  what: Portcullis accepts the policy and runs it
  reason: The variable is defined
  advice: Avoid such variables if the policy must also run in Kyverno
  directions: [admits-more, kyverno-fails]
  policy: rule.family == 'classic' && rule.fields.exists(f, f.path.endsWith('foreach/foreach/context'))
  request: m.request.operation == 'INSTALL' && m.request.object == rule.document && said.contains('must match regex')
- id: label-patterns
  about: A pattern that has both `metadata` and `spec`, and a label or annotation that is not a string
  peer: Kyverno accepts or rejects the policy at random
  what: Portcullis accepts the policy
  reason: Kyverno may have stored it, so it must keep working
  advice: Put the value in quotes
  directions: [admits-more, kyverno-fails]
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.path.matches('([pP]attern|Merge)/spec$')) &&
    rule.fields.exists(f, f.path.matches('([pP]attern|Merge)/metadata$')) &&
    rule.fields.exists(f, f.path.matches('([pP]attern|Merge)/(spec/template/)?metadata/(labels|annotations)/') && type(f.value) != string)
  request: m.request.operation == 'INSTALL' && said.contains('supports only string values')
- id: versions-without-group
  about: A kind such as `v2/Widget`, with a version but no group
  peer: Kyverno looks for the kind in the core group, and rejects the policy
  what: Portcullis accepts the policy, and matches the kind in every group
  reason: Kyverno documents this form
  advice: Add the group if the policy must also run in Kyverno
  directions: [admits-more, kyverno-fails]
  policy: rule.family == 'classic' && rule.kinds.exists(k, k.matches('^v[0-9][a-z0-9]*/[A-Z]') && !k.matches('^v1/(Pod|Service|ConfigMap|Secret|Namespace)$'))
  request: m.request.operation == 'INSTALL' && m.request.object == rule.document && said.contains('failed to get GVR for kind')
- id: unchecked-rules
  about: An invalid classic rule in a policy that also names an unknown kind, such as `*/*/Pod`
  peer: Kyverno stops checking the policy at the unknown kind, and stores it
  what: Portcullis rejects the policy
  reason: Kyverno rejects the same rule once the kind exists
  advice: Run `portcullis check`, and correct the rule
  directions: [denies-more]
  policy: rule.family == 'classic' && rule.resources.exists(r, r.matches('/[A-Z]'))
  request: m.request.operation == 'INSTALL' && m.request.object == rule.document
- id: versions-in-one-webhook
  about: Classic policies that name different versions of one kind
  peer: In Kyverno these policies share a webhook, so a request reaches only the policies that name its version
  what: Portcullis applies each policy to requests for every version of its kind
  reason: What a policy checks should not depend on which other policies exist
  advice: Check that each policy can judge all versions of the kind, and that your objects pass
  directions: [admits-more, denies-more, other-object, other-message]
  level: attention
  subject: Classic policies for different versions of one kind
  policy: >-
    rule.family == 'classic' && rule.type in ['validate', 'verifyImages', 'mutate'] && rules.exists(r, r.family == 'classic' && r.type == rule.type &&
    r.subject != rule.subject && r.kinds.exists(other, !(other in rule.kinds) && rule.kinds.exists(k,
    k.matches('^([^/]+[.][^/]+|autoscaling)/v[0-9][^/]*/[^/]+$') && !k.matches('^(networking|rbac.authorization).k8s.io/') && k.split('/')[2] ==
    other.split('/').reverse()[0])))
  request: blamed
- id: cel-rule-kinds
  about: A classic `validate.cel` rule whose kind has wildcards or several versions
  peer: Kyverno rejects the policy if it could otherwise turn it into a ValidatingAdmissionPolicy
  what: Portcullis accepts the policy
  reason: The rule can be evaluated
  advice: Name the group and version if the policy must also run in Kyverno
  directions: [admits-more, kyverno-fails]
  policy: >-
    rule.family == 'classic' && rule.spec.?validate.?cel.hasValue() && size(rule.document.spec.rules) == 1 &&
    rule.kinds.exists(k, k != '*' && (k.contains('*') || !k.contains('/') && !(k in ['Pod', 'Service', 'ConfigMap', 'Secret', 'Namespace',
    'Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'Job', 'CronJob', 'Ingress'])))
  request: m.request.operation == 'INSTALL' && m.request.object == rule.document && said.contains('no unique match for kind')
- id: deprecation-warning
  about: The warning that you get when you write a classic policy
  peer: Kyverno warns that the kind will be removed
  what: Portcullis says that the policy keeps running, and mentions [`convert`](move-to-cel.md)
  reason: Portcullis keeps the classic kinds
  directions: [other-message]
- id: unknown-kinds
  about: A request for a kind that API discovery does not list yet
  peer: Kyverno denies the request
  what: Portcullis evaluates the policies as usual
  reason: The API server only sends kinds that exist
  directions: [admits-more, kyverno-fails]
  undetected: It depends on when a CRD is installed
  recorded:
    - id: unknown-kinds-are-evaluated
      kind: kyverno-admission
      data: kyverno-admission
      when: {expect.status.message: "resource * not found in group *"}
      exactly: "allowed"
- id: absent-object-is-null
  about: A ValidatingPolicy that compares `oldObject` or `object` with `null`
  peer: In Kyverno both are empty maps, so `oldObject == null` is never true
  what: In Portcullis, `oldObject` is null on CREATE and `object` is null on DELETE
  reason: Kubernetes and Kyverno both document null
  advice: Test the policy with a creation and a deletion, because the comparison now takes effect
  directions: [admits-more, denies-more, other-message]
  level: attention
  policy: >-
    rule.family == 'cel' && rule.type == 'validate' && rule.reads.exists(r, r.nullTest &&
    (r.path == 'oldObject' && 'CREATE' in rule.operations || r.path == 'object' && 'DELETE' in rule.operations ||
    r.path in ['object', 'oldObject'] && '*' in rule.operations))
  request: >-
    blamed && rule.reads.exists(r, r.nullTest && (r.path == 'oldObject' && m.request.operation in ['CREATE', 'SCAN'] ||
    r.path == 'object' && m.request.operation == 'DELETE'))
- id: user-of-scans
  about: A ValidatingPolicy that reads `request.userInfo` in a background scan
  peer: In Kyverno the user's fields are missing, so the result is an error
  what: Portcullis evaluates the policy for a user with an empty name and no groups
  reason: A manifest that is checked without a user gets the same values
  advice: "Set `evaluation.background.enabled: false` if such results mean nothing"
  directions: [admits-more, denies-more, other-message, kyverno-fails]
  policy: >-
    rule.family == 'cel' && rule.type == 'validate' && rule.spec.?evaluation.?background.?enabled.orValue(true) &&
    rule.reads.exists(r, r.path.startsWith('request/userInfo/'))
  request: blamed && m.request.operation == 'SCAN'
- id: audit-never-denies
  about: "An Audit policy with `failurePolicy: Fail`, when the server is down or a match condition has an error"
  peer: With Kyverno, the API server denies the request
  what: Portcullis admits the request
  reason: A policy that only audits should never block anything
  advice: Use the action Deny if the policy is meant to block requests
  directions: [admits-more, other-message]
  policy: >-
    rule.type == 'validate' && rule.failurePolicy == 'Fail' && rule.family == 'cel' && size(rule.spec.?matchConditions.orValue([])) != 0 &&
    !('Deny' in rule.spec.?validationActions.orValue(['Deny']))
  request: matched && m.kyverno.message.contains('resulted in error')
- id: own-failure-policy
  about: An error in an `Ignore` policy, when a request to the path `/validate` also meets a `Fail` policy
  peer: Kyverno denies the request, though its own webhook configurations do not use that path
  what: Portcullis ignores the error
  reason: Each policy's own `failurePolicy` applies
  directions: [admits-more, kyverno-fails]
  undetected: It depends on a webhook configuration that you write yourself
  recorded:
    - id: errors-count-as-their-policy-says
      kind: kyverno-admission
      data: kyverno-admission
      when: {path: /validate, policies.*.spec.failurePolicy: Ignore}
      answer: "warning: policy "
- id: ignored-failures
  about: An error of a ValidatingPolicy under `--ignore-failures`, or an `Ignore` policy that exceeds its [budget of work](server-guarantees.md#5-bounded)
  peer: Kyverno denies a request for which a ValidatingPolicy has an error, and it has no such budget
  what: Portcullis admits the request
  reason: Both settings ask for that
  advice: "Use `failurePolicy: Fail`, without `--ignore-failures`, for policies that nobody may bypass"
  directions: [admits-more]
  undetected: It depends on the server's flags and on the size of a request
- id: throttled-lookups
  about: The API server answers a lookup with status 429 until the request's deadline, or does not answer in time
  peer: Kyverno uses the `default` of an `apiCall`, and a ValidatingPolicy denies on the error
  what: When the API server is too busy to answer a lookup, Portcullis gives the policy no result, so its `failurePolicy` decides
  reason: Anybody can [put load on the API server](server-lookups.md#under-load), so load must not choose the verdict
  advice: "Use `failurePolicy: Fail` for policies that nobody may bypass"
  directions: [admits-more, denies-more]
  policy: >-
    rule.type in ['validate', 'verifyImages', 'mutate'] && size(rule.lookups) != 0 && (rule.failurePolicy == 'Ignore' || rule.fields.exists(f,
    f.path.endsWith('apiCall/default')))
- id: long-computed-patterns
  about: A regular expression of more than 64 KiB that is computed for a request, or passed to a JMESPath function
  peer: Kyverno compiles the expression
  what: Portcullis reports an evaluation error, so `failurePolicy` decides
  reason: Compiling it could take more memory than the container has
  advice: "Use `failurePolicy: Fail` if a policy takes a regular expression from the object"
  directions: [admits-more, denies-more]
  undetected: It depends on the content of a request
- id: no-lock-out
  about: A rule for all kinds, or a rule that protects other policies
  peer: Kyverno applies such a rule to policies too, and its chart filters out reviews and Events
  what: Portcullis does not apply a wildcard rule to token reviews, access reviews, Events, or the UPDATE and DELETE of policies. While it is down, no policy protects another
  reason: A wrong policy [must not lock you out](server-guarantees.md#4-no-lock-out)
  advice: To protect policies, name their kinds in the rule, and limit who may write them with RBAC
  directions: [admits-more]
  common: 7
  policy: >-
    rule.type in ['validate', 'mutate'] && rule.family != 'native' && rule.ns == '' && rule.resources.exists(r, r in ['*', '*/*'] ||
    r.matches('^(cluster|(namespaced)?((image)?validating|mutating|generating|deleting)|(cluster)?cleanup|(validating|mutating)admission)?polic(ies|yexceptions|ybindings)$'))
- id: finished-deletions
  about: A policy that denies deletions meets a Pod that is already terminating
  peer: Kyverno denies it to the garbage collector, and also to the kubelet unless `system:nodes` is excluded, as in its chart
  what: Portcullis always admits the final DELETE of a terminating Pod by its kubelet or by the Pod garbage collector
  reason: The containers have already stopped, and [a drain would never end](server-guarantees.md#kubernetes-can-always-tidy-up)
  advice: To keep Pods on their nodes, match `pods/eviction` as well as DELETE
  directions: [admits-more]
  policy: >-
    rule.type == 'validate' && rule.family != 'native' && rule.resources.exists(r, r in ['pods', '*', 'pods/*', '*/*']) && (rule.operations.exists(o, o in
    ['DELETE', '*']) || size(rule.operations) == 0 && rule.fields.exists(f, f.path in ['validate/deny', 'validate/cel']))
- id: health-taints
  about: A policy for Nodes meets an update by the node controller
  peer: Kyverno judges that update, unless Nodes are filtered out, as in its chart
  what: Portcullis neither denies nor mutates an update in which the node controller changes only taints under `node.kubernetes.io/`
  reason: Otherwise a node that has recovered [could never take Pods again](server-guarantees.md#kubernetes-can-always-tidy-up)
  directions: [admits-more, other-object]
  policy: >-
    rule.type in ['validate', 'mutate'] && rule.family != 'native' && rule.resources.exists(r, r in ['nodes', '*', 'nodes/*', '*/*']) &&
    (size(rule.operations) == 0 || rule.operations.exists(o, o in ['UPDATE', '*']))
- id: updates-that-tidy-up
  about: A policy for UPDATE meets one of Kubernetes' controllers that removes a finalizer or an owner, or reports a lost node or a stopped Pod
  peer: Kyverno judges that update, so a policy can keep a deleted object from going away
  what: Portcullis neither denies nor mutates [such an update](reference/housekeeping.md#never-denied), if it changes nothing else
  reason: Otherwise an admitted deletion would never end, and a lost node would stay ready
  directions: [admits-more, other-object]
  undetected: It concerns every policy for UPDATE, and only requests that Kubernetes itself sends
- id: housekeeping-in-outages
  about: A Pod is preempted, a node starts or the permissions of Portcullis are changed while no replica answers, and a `Fail` policy matches
  peer: Kyverno's webhook blocks those requests
  what: Portcullis's webhooks let [the necessary requests](reference/housekeeping.md#admitted-during-an-outage) through
  reason: Otherwise Portcullis could not start again on full or new nodes, or after it has lost its permissions
  directions: [admits-more]
  undetected: It happens only during an outage, whatever the policy says
- id: deletions-in-outages
  about: An object is deleted while no replica answers, and a `pattern` or `anyPattern` rule without `operations` matches it
  peer: Kyverno's webhook blocks the deletion
  what: Portcullis's webhooks let the deletion through
  reason: Such a rule never denies a deletion
  directions: [admits-more]
  undetected: It happens only during an outage, and no policy would deny that deletion
- id: warnings-of-denials
  about: Warnings on a denied request
  peer: Kyverno can leave out the warnings of Audit policies with `emitWarning`
  what: Portcullis includes those warnings
  reason: The user learns of all violations at once
  directions: [other-message]
- id: one-denial
  about: Several classic policies deny one request
  peer: Kyverno names only the policies of the webhook that answers first
  what: Portcullis names all of them in one message
  reason: The user learns of all violations at once
  directions: [other-message]
  common: 13
  recorded:
    - id: one-refusal-for-all-policies
      kind: kyverno-admission
      data: kyverno-admission
      when: {api.method: POST, policies.*.spec.failurePolicy: Ignore, policies.*.kind: ClusterPolicy}
      answer: 'says "validation error: '
- id: override-selectors
  about: An action override with a `namespaceSelector`
  peer: Kyverno loads the Namespace's labels only if a `match` or `exclude` needs them, and it warns if just one of the two matches
  what: Portcullis always tests the override's `namespaceSelector` against the labels of the Namespace, and its `namespaces` must match too
  reason: The override should apply as written
  advice: Check that the rule should enforce, or only audit, in the Namespaces that the override selects
  directions: [admits-more, denies-more, other-message]
  level: attention
  policy: >-
    rule.type == 'validate' && rule.family == 'classic' && (rule.spec.?validate.?failureActionOverrides.orValue([]) +
    rule.document.spec.?validationFailureActionOverrides.orValue([])).exists(o, has(o.namespaceSelector))
  request: >-
    blamed && rule.spec.?validate.?failureActionOverrides.orValue(rule.document.spec.?validationFailureActionOverrides.orValue([])).exists(o,
    has(o.namespaceSelector) && (has(o.namespaces) || o.namespaceSelector.?matchLabels.orValue({}).all(k, v, m.?namespaceLabels[?k].orValue(v) == v)))
  recorded:
    - id: overrides-need-both
      kind: kyverno-admission
      data: kyverno-admission
      when:
        policies.**.validationFailureActionOverrides.*.namespaceSelector: "*"
        policies.**.validationFailureActionOverrides.*.namespaces: "*"
        expect.warnings.*: "policy *: validation error: *"
        expect.allowed: "true"
      exactly: "allowed"
    - id: labels-of-namespaces-are-known
      kind: kyverno-admission
      data: kyverno-admission
      when:
        policies.**.validationFailureActionOverrides.*.namespaceSelector: "*"
        expect.warnings.*: "policy *: validation error: *"
      answer: "was blocked due to the following policies"
- id: namespace-own-labels
  about: A cleanup policy or classic exception that matches Namespaces with a `namespaceSelector`
  peer: In Kyverno the selector matches every Namespace
  what: Portcullis tests the `namespaceSelector` against each Namespace's own labels
  reason: Otherwise every Namespace would be deleted or exempt
  advice: Check that the selector matches the Namespaces that you mean
  directions: [denies-more, other-object]
  level: attention
  policy: >-
    rule.family == 'classic' && rule.type in ['delete', 'exception'] && rule.fields.exists(f, f.key == 'resources' &&
    type(f.value) == map && has(f.value.namespaceSelector) && 'Namespace' in f.value.?kinds.orValue([]))
  request: m.request.object.kind == 'Namespace'
- id: cleanup-request
  about: "`request.object` in a cleanup policy"
  peer: Kyverno accepts the policy, but never sets that variable
  what: Portcullis rejects the policy
  reason: A default in the expression would decide for every object
  advice: Write `target` instead of `request.object`
  directions: [denies-more]
- id: pod-status
  about: A rule that matches or excludes `Pod/status`
  peer: If the policy also has a rule for Pods, Kyverno takes any subresource of Pods to mean ephemeral containers too
  what: In Portcullis, `Pod/status` does not mean requests for ephemeral containers
  reason: Otherwise excluding `Pod/status` would exempt debug containers. A rule for `Pod` does match them
  advice: Add `Pod/ephemeralcontainers` to the kinds if you mean it
  directions: [admits-more, denies-more]
  level: attention
  policy: >-
    rule.family == 'classic' && rule.type == 'validate' && rule.fields.exists(f, f.item && f.key == 'kinds' && type(f.value) == string &&
    f.value.matches('(^|/)Pod[/.]status$') && (f.path.startsWith('exclude/') || !('pods' in rule.resources))) && rules.exists(r, r.subject == rule.subject
    && r.resources.exists(k, k in ['pods', '*']))
  request: m.request.?subresource.orValue('') == 'ephemeralcontainers' && said.contains(rule.policy)
- id: subresource-wildcards
  about: A classic rule for `Pod/*`
  peer: Kyverno's webhook only receives requests for the subresources
  what: In Portcullis, a kind such as `Pod/*` also matches the object itself
  reason: Kyverno's CLI also matches the object itself, so the policy's tests already expect that
  advice: List the subresources that you mean
  directions: [admits-more, denies-more, other-object, other-message]
  level: attention
  policy: >-
    rule.resources.filter(r, rule.family == 'classic' && rule.type != 'exception' && r.endsWith('/*') && r != '*/*' &&
    !(r.replace('/*', '') in rule.resources))
  request: >-
    blamed && !has(m.request.subresource) && (m.direction != 'admits-more' || rule.type == 'mutate')
- id: exact-mutations
  about: "A MutatingPolicy with `matchPolicy: Exact`"
  peer: Kyverno's webhook lacks the setting, so it mutates all versions
  what: Portcullis mutates only the versions that the policy names
  reason: "That is what `matchPolicy: Exact` asks for"
  advice: Remove the field to mutate all versions
  directions: [admits-more, denies-more, other-object]
  policy: >-
    rule.family == 'cel' && rule.type == 'mutate' && rule.spec.?matchConstraints.?matchPolicy.orValue('') == 'Exact' &&
    rule.spec.matchConstraints.?resourceRules.orValue([]).exists(r, !('*' in r.?apiVersions.orValue([])) && r.?apiGroups.orValue([]) != [''])
  request: >-
    matched && !rule.spec.matchConstraints.resourceRules.exists(r, r.apiVersions.exists(v, m.request.object.apiVersion.endsWith('/' + v)))
- id: own-writes-are-mutated
  about: A MutatingPolicy matches an object that a generate or mutate-existing rule writes
  peer: Kyverno skips those writes because of `skipBackgroundRequests`
  what: Portcullis also mutates the objects that these policies write
  reason: In Portcullis that setting applies only to policies with targets
  advice: To skip them, add a match condition that leaves out the ServiceAccount `portcullis-controllers`
  directions: [other-object]
  level: attention
  policy: >-
    rule.family == 'cel' && rule.type == 'mutate' && rule.spec.?evaluation.?skipBackgroundRequests.orValue(true) &&
    rule.spec.?evaluation.?admission.?enabled.orValue(true) ?
    rules.filter(r, (r.type == 'generate' || rule.operations.exists(o, o in ['UPDATE', '*'])) &&
    r.products.exists(p, p in rule.resources || '*' in rule.resources)).map(r, r.subject) : []
- id: mutation-writes-order
  about: Two classic policies set the same field
  peer: Kyverno runs them in no defined order
  what: These classic policies may set the same field. Portcullis runs them in the order of their names
  reason: The result should be the same for every request
  advice: Put both rules into one policy, in the order that you want
  directions: [admits-more, denies-more, other-object]
  common: 5
  code: mutation-order
  policy: >-
    rule.competitors.filter(c, rule.family == 'classic' && c.how == 'writes' && c.kind in ['Policy', 'ClusterPolicy'] &&
    c.subject > rule.subject).map(c, c.subject + ' (' + c.field + ')')
  request: matched
- id: mutation-reads-order
  about: A classic mutation reads a field that another policy sets
  peer: Kyverno runs them in no defined order, so other objects may be changed than today
  what: The mutation reads a field that these classic policies set. Portcullis runs policies in the order of their names
  reason: The result should be the same for every request
  advice: Put both rules into one policy, in the order that you want
  directions: [admits-more, denies-more, other-object]
  level: attention
  code: mutation-order
  policy: >-
    rule.competitors.filter(c, rule.family == 'classic' && c.how == 'reads' && c.kind in ['Policy', 'ClusterPolicy']).map(c, c.subject + ' (' + c.field + ')')
  request: matched
- id: mutation-loops-order
  about: A classic `foreach` loops over a list into which another policy inserts
  peer: Kyverno runs them in no defined order
  what: These classic policies insert into a list that the mutation loops over. Portcullis runs policies in the order of their names
  reason: The result should be the same for every request
  advice: Put both rules into one policy, in the order that you want
  directions: [admits-more, denies-more, other-object]
  code: mutation-order
  policy: >-
    rule.family == 'classic' && rule.type == 'mutate' && has(rule.spec.mutate.foreach) ? rules.filter(r, r.family == 'classic' && r.type == 'mutate' &&
    r.subject != rule.subject && r.resources.exists(k, k in rule.resources) &&
    r.writes.exists(w, w.byPosition && rule.reads.exists(x, x.path == w.path && x.at.endsWith('foreach/list')))).map(r, r.subject) : []
  request: matched
- id: mutating-policies-order
  about: One MutatingPolicy sets a field that another sets or reads
  peer: Kyverno runs them in no defined order
  what: These MutatingPolicies may set a field that the policy sets or reads. Portcullis runs them in the order of their names
  reason: The result should be the same for every request
  advice: Put both mutations into one policy, in the order that you want
  directions: [admits-more, denies-more, other-object]
  code: mutation-order
  policy: >-
    rule.competitors.filter(c, rule.family == 'cel' && c.kind == rule.kind && (c.how == 'reads' || c.subject > rule.subject)).map(c, c.subject + ' (' + c.field + ')')
  request: matched
- id: exempt-objects
  about: A cleanup, mutate-existing or `generateExisting` rule matches an object that a resource filter or the webhooks' selectors exempt
  peer: Kyverno ignores the selectors and some filters, such as those by name, so it acts on the object
  what: Portcullis leaves the object alone
  reason: Exempt objects should not be changed
  advice: Narrow the filter or selector if the rule should reach the object
  directions: [other-object]
- id: webhooks-list
  about: A list under the key `webhooks` in Kyverno's ConfigMap
  peer: Kyverno 1.19 ignores the list
  what: Portcullis applies the selectors of its first item, as older versions of Kyverno did
  reason: They may be what keeps system Namespaces out of the webhooks
  advice: Remove the list if its selectors should not exempt anything
  directions: [admits-more]
  undetected: It depends on Kyverno's settings
- id: order-in-messages
  about: The order of policies, controls and operators in messages
  peer: Kyverno's order is random
  what: Portcullis lists cluster-wide policies first, and sorts by name
  reason: The same request should get the same message
  directions: [other-message]
  recorded:
    - id: order-of-operators
      kind: kyverno-admission
      data: kyverno-admission
      when: {expect.status.message: "*entered value of `operator` is invalid. valid values: *"}
      answer: 'valid values: ["Equal" "Equals" '
- id: api-posts
  about: A policy sends a POST to the API server
  peer: Kyverno sends any POST that its permissions allow
  what: In Portcullis, a POST to the API server fails unless it is an access review
  reason: A lookup must not change the cluster
  advice: Create objects with a generate rule instead
  directions: [denies-more]
  level: attention
  policy: rule.posts.exists(p, !p.contains('accessreviews'))
- id: native-not-in-kyverno
  about: A policy asks for a generated ValidatingAdmissionPolicy or MutatingAdmissionPolicy, and Kyverno's flags switch that kind off
  peer: Kyverno does not generate it
  what: Portcullis will generate the native policy that this policy asks for. Resource filters and excluded namespaces do not apply to a native policy
  reason: One controller generates both kinds
  advice: Remove the request from the policy if those exemptions must hold
  directions: [denies-more, other-object]
  level: attention
- id: native-not-generated
  about: A policy asks for a generated ValidatingAdmissionPolicy or MutatingAdmissionPolicy that Kyverno cannot translate
  peer: Kyverno has not generated it
  what: Portcullis may generate the native policy that this policy asks for. Resource filters and excluded users do not apply to it, even after a rollback
  reason: Portcullis can translate more policies
  advice: Remove the request from the policy if those exemptions must hold
  directions: [denies-more, other-object]
  level: attention
- id: native-failure-policy
  about: "A policy with `failurePolicy: Ignore` asks for a generated ValidatingAdmissionPolicy"
  peer: "Kyverno generates it with `failurePolicy: Fail`"
  what: "Portcullis keeps `failurePolicy: Ignore` in the generated policy, so an error admits the request"
  reason: The generated policy should decide as its source does
  advice: "Set `failurePolicy: Fail` if errors should deny"
  directions: [admits-more]
  level: attention
  policy: >-
    rule.family == 'cel' && rule.type == 'validate' && rule.failurePolicy == 'Ignore' &&
    rule.spec.?autogen.?validatingAdmissionPolicy.?enabled.orValue(false)
- id: own-namespace-object
  about: A namespaced CEL policy that matches its own Namespace object
  peer: In Kyverno the policy can deny and mutate such a change
  what: Portcullis never applies a namespaced policy to the Namespace object itself
  reason: A Namespace is not inside itself, and its labels decide which policies apply
  advice: Move the rule for Namespaces into a cluster-wide policy
  directions: [admits-more, other-object]
  level: attention
  policy: >-
    rule.type in ['validate', 'mutate'] && rule.family != 'native' && rule.kind.startsWith('Namespaced') && rule.resources.exists(r, r in ['namespaces',
    '*', '*/*'])

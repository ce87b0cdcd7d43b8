- id: malformed-reviews
  about: A review with an unknown operation or a missing object
  what: it is denied; Kyverno mostly allows it
  reason: No policy has seen it
  directions: [denies-more]
  recorded:
    - id: malformed-reviews
      kind: kyverno-admission
      data: kyverno-admission
      when: {review: "*"}
      answer: "malformed request: "
- id: invalid-policies
  about: Writing a policy with unknown fields, or with selectors, rules or condition names that are invalid in a webhook configuration
  what: it is denied; Kyverno allows it
  reason: It would not be enforced as written
  directions: [denies-more]
- id: policies-while-down
  about: Writing an invalid policy while the server is down
  what: it is admitted, and [reported](server.md#invalid-policies) afterwards
  reason: Policies must stay repairable
  directions: [admits-more]
- id: nested-foreach-context
  about: "`context` in a nested `foreach`"
  what: the policy is accepted; Kyverno rejects the variables of that context
  reason: They are defined
  directions: [admits-more]
  policy: rule.family == 'classic' && rule.fields.exists(f, f.path.endsWith('foreach/foreach/context'))
  request: m.request.operation == 'INSTALL' && m.request.object == rule.document && said.contains('must match regex')
- id: label-patterns
  about: A pattern with a label or annotation that is no string, and both `metadata` and `spec`
  what: the policy is accepted; Kyverno rejects it or not, at random
  reason: Kyverno may have stored it, so it must keep working
  directions: [admits-more]
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.path.matches('([pP]attern|Merge)/spec$')) &&
    rule.fields.exists(f, f.path.matches('([pP]attern|Merge)/metadata$')) &&
    rule.fields.exists(f, f.path.matches('([pP]attern|Merge)/(spec/template/)?metadata/(labels|annotations)/') && type(f.value) != string)
  request: m.request.operation == 'INSTALL' && said.contains('supports only string values')
- id: versions-without-group
  about: A kind such as `v2/Widget`, with a version and without its group
  what: the policy is accepted; Kyverno looks for the kind in the core group, and rejects it
  reason: Kyverno documents the form, and matches it in every group
  directions: [admits-more]
  policy: rule.family == 'classic' && rule.kinds.exists(k, k.matches('^v[0-9][a-z0-9]*/[A-Z]') && !k.matches('^v1/(Pod|Service|ConfigMap|Secret|Namespace)$'))
  request: m.request.operation == 'INSTALL' && m.request.object == rule.document && said.contains('failed to get GVR for kind')
- id: unchecked-rules
  about: An invalid classic rule in a policy with a kind that does not exist, such as `*/*/Pod`, which names a subresource
  what: the policy is rejected; Kyverno stops checking a policy at an unknown kind
  reason: Kyverno rejects the same rule once the kind exists
  directions: [denies-more]
  policy: rule.family == 'classic' && rule.resources.exists(r, r.matches('/[A-Z]'))
  request: m.request.operation == 'INSTALL' && m.request.object == rule.document
- id: versions-in-one-webhook
  about: Classic policies that name different versions of one kind
  what: each also decides on the versions that it does not name; in Kyverno they share a webhook, so one policy takes requests away from the other
  reason: A policy should not depend on which others exist
  directions: [admits-more, denies-more, other-object, other-message]
  level: attention
  policy: >-
    rule.family == 'classic' && rule.type in ['validate', 'verifyImages', 'mutate'] ? rules.filter(r, r.family == 'classic' && r.type == rule.type &&
    r.subject != rule.subject && r.kinds.exists(other, !(other in rule.kinds) && rule.kinds.exists(k,
    k.matches('^([^/]+[.][^/]+|autoscaling)/v[0-9][^/]*/[^/]+$') && !k.matches('^(networking|rbac.authorization).k8s.io/') &&
    k.split('/')[2] == other.split('/').reverse()[0]))).map(r, r.subject) : []
  request: blamed
- id: cel-rule-kinds
  about: A classic `validate.cel` rule with a kind that has wildcards or several versions
  what: the policy is accepted; Kyverno rejects it if it could otherwise become a native policy
  reason: The rule can be evaluated
  directions: [admits-more]
  policy: >-
    rule.family == 'classic' && rule.spec.?validate.?cel.hasValue() && size(rule.document.spec.rules) == 1 &&
    rule.kinds.exists(k, k != '*' && (k.contains('*') || !k.contains('/') && !(k in ['Pod', 'Service', 'ConfigMap', 'Secret', 'Namespace',
    'Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'Job', 'CronJob', 'Ingress'])))
  request: m.request.operation == 'INSTALL' && m.request.object == rule.document && said.contains('no unique match for kind')
- id: deprecation-warning
  about: The warning on writing a classic policy
  what: it says that the policy keeps running, and names [`convert`](move-to-cel.md); Kyverno's says that the kind will be removed
  reason: The kind stays
  directions: [other-message]
- id: unknown-kinds
  about: A kind that is missing from discovery
  what: policies are evaluated; Kyverno denies the request
  reason: The API server only sends kinds that exist
  directions: [admits-more]
  recorded:
    - id: unknown-kinds-are-evaluated
      kind: kyverno-admission
      data: kyverno-admission
      when: {expect.status.message: "resource * not found in group *"}
      exactly: "allowed"
- id: absent-object-is-null
  about: A ValidatingPolicy that compares `oldObject` or `object` with `null`
  what: "`oldObject` on CREATE and `object` on DELETE are null; in Kyverno they are empty maps, so `oldObject == null` never holds"
  reason: Kubernetes and Kyverno both document null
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
  what: the user has an empty name and no groups; in Kyverno these fields are missing, so the result is an error
  reason: As for a manifest that is checked without a user
  directions: [admits-more, denies-more, other-message]
  policy: >-
    rule.family == 'cel' && rule.type == 'validate' && rule.spec.?evaluation.?background.?enabled.orValue(true) &&
    rule.reads.exists(r, r.path.startsWith('request/userInfo/'))
  request: blamed && m.request.operation == 'SCAN'
- id: audit-never-denies
  about: An Audit policy with `failurePolicy` Fail, when the server is down or a match condition fails
  what: the request is admitted; with Kyverno the API server denies it
  reason: An Audit policy never denies
  directions: [admits-more, other-message]
  policy: >-
    rule.type == 'validate' && rule.failurePolicy == 'Fail' && rule.family == 'cel' && size(rule.spec.?matchConditions.orValue([])) != 0 &&
    !('Deny' in rule.spec.?validationActions.orValue(['Deny']))
  request: matched && m.kyverno.message.contains('resulted in error')
- id: own-failure-policy
  about: An error in an `Ignore` policy at `/validate`, beside a `Fail` policy
  what: it is ignored; Kyverno denies, though its webhook configurations do not use that path
  reason: Each policy's own setting applies
  directions: [admits-more]
  recorded:
    - id: errors-count-as-their-policy-says
      kind: kyverno-admission
      data: kyverno-admission
      when: {path: /validate, policies.*.spec.failurePolicy: Ignore}
      answer: "warning: policy "
- id: ignored-failures
  about: An error of a ValidatingPolicy under `--ignore-failures`, or an `Ignore` policy that exceeds its [budget](server-guarantees.md#5-bounded)
  what: the request is admitted
  reason: Both settings ask for that
  directions: [admits-more]
- id: throttled-lookups
  about: The API server answers a lookup with status 429 until the request's deadline, or does not answer in time
  what: the policy has no result, so `Ignore` admits the request. Kyverno uses an `apiCall`'s `default`, and a ValidatingPolicy denies on the error
  reason: Anybody can [load the API server](server-lookups.md#under-load), so that must not choose the verdict
  directions: [admits-more, denies-more]
- id: long-computed-patterns
  about: A regular expression of more than 64 KiB that is computed for a request, or passed to a JMESPath function
  what: it is an evaluation error, so `failurePolicy` decides; Kyverno compiles it
  reason: Compiling it could take more memory than the container has
  directions: [admits-more, denies-more]
- id: no-lock-out
  about: A wildcard rule meets a token or access review, an Event, or the UPDATE or DELETE of a policy; or one policy protects another while the server is down
  what: the request is admitted. Kyverno's chart filters reviews and Events too
  reason: "[No lock-out](server-guarantees.md#4-no-lock-out)"
  directions: [admits-more]
- id: finished-deletions
  about: A policy that denies the deletion of a Pod that is already terminating, by its kubelet or by the Pod garbage collector
  what: the deletion is admitted. Kyverno denies it to the garbage collector, and to the kubelet unless `system:nodes` is excluded, as in its chart
  reason: The Pod's containers have already stopped, and [a drain would never end](server-guarantees.md#kubernetes-can-always-tidy-up)
  directions: [admits-more]
- id: health-taints
  about: A policy for Nodes, when the node controller changes only taints under `node.kubernetes.io/`
  what: the policy neither denies nor mutates that update. Kyverno's does, unless Nodes are filtered, as in its chart
  reason: A node that has come back [would never take Pods again](server-guarantees.md#kubernetes-can-always-tidy-up)
  directions: [admits-more, other-object]
- id: housekeeping-in-outages
  about: A preemption or the start of a node under a `Fail` policy, while no replica answers
  what: the [requests that they need](reference/housekeeping.md#admitted-during-an-outage) are admitted; Kyverno's webhook blocks them
  reason: Portcullis could not start again on full or new nodes
  directions: [admits-more]
- id: deletions-in-outages
  about: A deletion under a `pattern` or `anyPattern` rule without `operations`, while no replica answers
  what: it is admitted; Kyverno's webhook blocks it
  reason: Such a rule never denies a deletion
  directions: [admits-more]
- id: warnings-of-denials
  about: Warnings on a denied request
  what: they include those of Audit policies with `emitWarning`; Kyverno's can lack them
  reason: The user learns everything at once
  directions: [other-message]
- id: one-denial
  about: Several classic policies deny
  what: one message names all; Kyverno names those of the first webhook to respond
  reason: The user learns everything at once
  directions: [other-message]
  recorded:
    - id: one-refusal-for-all-policies
      kind: kyverno-admission
      data: kyverno-admission
      when: {api.method: POST, policies.*.spec.failurePolicy: Ignore, policies.*.kind: ClusterPolicy}
      answer: 'says "validation error: '
- id: override-selectors
  about: An action override with a `namespaceSelector`
  what: an action override with a selector always sees the labels of the Namespace, and its `namespaces` must match as well; Kyverno loads the labels only for a `match` or `exclude`, and warns if one of both matches
  reason: The override should apply as written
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
  what: its `namespaceSelector` tests a Namespace's own labels; in Kyverno it holds for all
  reason: Every Namespace would be deleted or exempt
  directions: [denies-more, other-object]
  level: attention
  policy: >-
    rule.family == 'classic' && rule.type in ['delete', 'exception'] && rule.fields.exists(f, f.key == 'resources' &&
    type(f.value) == map && has(f.value.namespaceSelector) && 'Namespace' in f.value.?kinds.orValue([]))
  request: m.request.object.kind == 'Namespace'
- id: cleanup-request
  about: "`request.object` in a cleanup policy"
  what: the policy is rejected, and must use `target`; Kyverno never sets it
  reason: A default would decide for every object
  directions: [denies-more]
- id: pod-status
  about: A rule for `Pod/status`
  what: a rule for `Pod/status` does not match requests for ephemeral containers; in Kyverno it does
  reason: It names another subresource. Rules for `Pod` do match
  directions: [admits-more]
  level: attention
  policy: rule.family == 'classic' && rule.type == 'validate' && 'pods/status' in rule.resources && !('pods' in rule.resources)
  request: m.request.?subresource.orValue('') == 'ephemeralcontainers' && said.contains(rule.policy)
- id: subresource-wildcards
  about: A classic rule for `Pod/*`
  what: a kind such as `Pod/*` also matches the object itself; Kyverno's webhook gets only its subresources
  advice: List the subresources
  reason: Kyverno's engine matches it too
  directions: [admits-more, denies-more, other-object, other-message]
  level: attention
  policy: >-
    rule.resources.filter(r, rule.family == 'classic' && rule.type != 'exception' && r.endsWith('/*') && r != '*/*' &&
    !(r.replace('/*', '') in rule.resources))
  request: >-
    blamed && !has(m.request.subresource) && (m.direction != 'admits-more' || rule.type == 'mutate')
- id: exact-mutations
  about: "A MutatingPolicy with `matchPolicy: Exact`"
  what: it mutates only the versions that it names; Kyverno's webhook lacks the setting, and gets all versions
  reason: The field asks for that
  directions: [admits-more, denies-more, other-object]
  policy: >-
    rule.family == 'cel' && rule.type == 'mutate' && rule.spec.?matchConstraints.?matchPolicy.orValue('') == 'Exact' &&
    rule.spec.matchConstraints.?resourceRules.orValue([]).exists(r, !('*' in r.?apiVersions.orValue([])) && r.?apiGroups.orValue([]) != [''])
  request: >-
    matched && !rule.spec.matchConstraints.resourceRules.exists(r, r.apiVersions.exists(v, m.request.object.apiVersion.endsWith('/' + v)))
- id: own-writes-are-mutated
  about: A MutatingPolicy meets an object that the controllers write
  what: it also mutates what these policies write, which Kyverno skips (`skipBackgroundRequests`)
  advice: To keep that, add a match condition that leaves out the ServiceAccount `portcullis-controllers`
  reason: The setting applies only to policies with targets
  directions: [other-object]
  level: attention
  policy: >-
    rule.family == 'cel' && rule.type == 'mutate' && rule.spec.?evaluation.?skipBackgroundRequests.orValue(true) &&
    rule.spec.?evaluation.?admission.?enabled.orValue(true) ?
    rules.filter(r, (r.type == 'generate' || rule.operations.exists(o, o in ['UPDATE', '*'])) &&
    r.products.exists(p, p in rule.resources || '*' in rule.resources)).map(r, r.subject) : []
- id: mutation-writes-order
  about: Classic policies that set one field
  what: these classic policies may set the same field. Portcullis runs them by name, and Kyverno in no defined order
  reason: The result should not change between requests
  directions: [admits-more, denies-more, other-object]
  code: mutation-order
  policy: >-
    rule.competitors.filter(c, rule.family == 'classic' && c.how == 'writes' && c.kind in ['Policy', 'ClusterPolicy'] &&
    c.subject > rule.subject).map(c, c.subject + ' (' + c.field + ')')
  request: matched
- id: mutation-reads-order
  about: A classic mutation that reads what another policy sets
  what: it reads a field that these classic policies set. Portcullis runs them by name, and Kyverno in no defined order, so it can change other objects than today
  advice: Put both rules into one policy, in the order that you want
  reason: The result should not change between requests
  directions: [admits-more, denies-more, other-object]
  level: attention
  code: mutation-order
  policy: >-
    rule.competitors.filter(c, rule.family == 'classic' && c.how == 'reads' && c.kind in ['Policy', 'ClusterPolicy']).map(c, c.subject + ' (' + c.field + ')')
  request: matched
- id: mutation-loops-order
  about: A classic `foreach` over a list into which another policy inserts
  what: these classic policies insert into a list that it loops over. Portcullis runs them by name, and Kyverno in no defined order
  advice: Put both rules into one policy, in the order that you want
  reason: The result should not change between requests
  directions: [admits-more, denies-more, other-object]
  code: mutation-order
  policy: >-
    rule.family == 'classic' && rule.type == 'mutate' && has(rule.spec.mutate.foreach) ? rules.filter(r, r.family == 'classic' && r.type == 'mutate' &&
    r.subject != rule.subject && r.resources.exists(k, k in rule.resources) &&
    r.writes.exists(w, w.byPosition && rule.reads.exists(x, x.path == w.path && x.at.endsWith('foreach/list')))).map(r, r.subject) : []
  request: matched
- id: mutating-policies-order
  about: MutatingPolicies of which one sets a field that another sets or reads
  what: these MutatingPolicies may set a field that it sets or reads. Portcullis runs them by name, and Kyverno in no defined order
  advice: Put both mutations into one policy, in the order that you want
  reason: The result should not change between requests
  directions: [admits-more, denies-more, other-object]
  code: mutation-order
  policy: >-
    rule.competitors.filter(c, rule.family == 'cel' && c.kind == rule.kind && (c.how == 'reads' || c.subject > rule.subject)).map(c, c.subject + ' (' + c.field + ')')
  request: matched
- id: exempt-objects
  about: Cleanup, mutate-existing and `generateExisting` for objects that a resource filter or the webhooks' selectors exempt
  what: they are left alone; Kyverno ignores the selectors, and some filters, such as those by name
  reason: Exempt objects should not be changed
  directions: [other-object]
- id: webhooks-list
  about: A list under `webhooks` in Kyverno's ConfigMap
  what: its first item applies, as in older versions of Kyverno; 1.19 ignores it
  reason: It may keep system Namespaces out of the webhooks
  directions: [admits-more]
- id: order-in-messages
  about: The order of policies, controls and operators in messages
  what: it is fixed, with cluster-wide policies first and then by name; Kyverno's is random
  reason: Results are repeatable
  directions: [other-message]
  recorded:
    - id: order-of-operators
      kind: kyverno-admission
      data: kyverno-admission
      when: {expect.status.message: "*entered value of `operator` is invalid. valid values: *"}
      answer: 'valid values: ["Equal" "Equals" '
- id: api-posts
  about: A POST to the API server
  what: it sends a POST to the API server, which fails unless it is an access review
  reason: A lookup must not change the cluster
  directions: [denies-more]
  level: attention
  policy: rule.posts.exists(p, !p.contains('accessreviews'))
- id: native-not-in-kyverno
  about: A policy asks for a native policy of a kind that Kyverno's flags switch off
  what: it asks for a native policy, which Kyverno does not generate and Portcullis will. Filters and excluded namespaces do not apply to native policies
  reason: One controller generates both kinds
  directions: [denies-more, other-object]
  level: attention
- id: native-not-generated
  about: A policy asks for a native policy that Kyverno cannot translate
  what: it asks for a native policy that Kyverno has not generated, and Portcullis may. Filters and excluded users do not apply to that, also after a rollback
  reason: Portcullis translates more policies
  directions: [denies-more, other-object]
  level: attention
- id: native-failure-policy
  about: "A policy with `failurePolicy: Ignore` asks for a native policy"
  what: "its native policy has `failurePolicy: Ignore` too, so an error admits the request; Kyverno generates it with Fail"
  reason: It should decide as its source does
  directions: [admits-more]
  level: attention
  policy: >-
    rule.family == 'cel' && rule.type == 'validate' && rule.failurePolicy == 'Ignore' &&
    rule.spec.?autogen.?validatingAdmissionPolicy.?enabled.orValue(false)
- id: own-namespace-object
  about: A namespaced policy that matches its own Namespace object
  what: it can neither deny nor label it; in Kyverno it can
  reason: A Namespace is not inside itself, and its labels decide which policies apply
  directions: [admits-more, other-object]

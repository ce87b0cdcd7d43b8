- id: malformed-reviews
  about: An AdmissionReview with an unknown operation or a missing object
  peer: Kyverno allows most such requests
  what: Portcullis denies an AdmissionReview that has an unknown operation or lacks its object
  reason: No policy can judge such a request
  directions: [denies-more]
  recorded:
    - id: malformed-reviews
      kind: kyverno-admission
      data: kyverno-admission
      when: {review: "*"}
      answer: "malformed request: "
- id: unknown-callers
  about: Posting a review to the webhook without being the API server
  peer: Kyverno answers every client that reaches it
  what: With the chart or `--register`, Portcullis answers a review only at a path that it has registered, and each of those paths has [a key that changes](callers.md#keys). A webhook configuration of your own, or a script that posts reviews, gets the status 403
  reason: Any Pod could otherwise read what policies look up, also in other namespaces
  advice: Point such a caller at a second `portcullis serve` without `--register`, or set `clientCA` and give it the certificate
  directions: [denies-more]
  undetected: It depends on who calls the webhook
- id: invalid-policies
  about: A policy with unknown fields or invalid selectors
  peer: Kyverno stores such a policy
  what: Portcullis rejects a policy that has unknown fields. It also rejects one whose selectors, resource rules or condition names would be invalid in a webhook configuration
  reason: The policy would not be enforced as it is written
  advice: Run `portcullis check` on your policies, and correct the fields that it names
  directions: [denies-more]
- id: policies-while-down
  about: Writing an invalid policy while the server is down
  peer: While Kyverno is down, its webhook blocks the write
  what: While Portcullis is down, you can store an invalid policy in the cluster. Portcullis [reports that policy](server.md#invalid-policies) when it is back
  reason: You must be able to repair policies during an outage
  advice: Run `portcullis check` before you apply a policy
  directions: [admits-more]
  undetected: Policy files do not show whether somebody will apply a policy while Portcullis is down
- id: nested-foreach-context
  about: "`context` in a nested `foreach`"
  peer: Kyverno rejects such a policy
  what: Portcullis accepts a policy in which an inner `foreach` defines a variable in its `context` and uses it
  reason: The policy defines the variable, so it can be evaluated
  advice: If the policy must also run in Kyverno, do not use variables from the `context` of an inner `foreach`
  directions: [admits-more, kyverno-fails]
  policy: rule.family == 'classic' && rule.fields.exists(f, f.path.endsWith('foreach/foreach/context'))
  request: m.request.operation == 'INSTALL' && m.request.object == rule.document && said.contains('must match regex')
- id: label-patterns
  about: A label or annotation in a pattern that is not a string
  peer: If that pattern has both `metadata` and `spec`, Kyverno accepts or rejects the policy at random
  what: Portcullis loads a stored policy whose pattern gives a label or annotation a value that is not a string, such as an unquoted `true`
  reason: If Kyverno happened to accept such a policy, the policy must keep working after you migrate
  advice: Put the value in quotes
  directions: [admits-more, kyverno-fails]
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.path.matches('([pP]attern|Merge)/spec$')) &&
    rule.fields.exists(f, f.path.matches('([pP]attern|Merge)/metadata$')) &&
    rule.fields.exists(f, f.path.matches('([pP]attern|Merge)/(spec/template/)?metadata/(labels|annotations)/') && type(f.value) != string)
  request: m.request.operation == 'INSTALL' && said.contains('supports only string values')
- id: versions-without-group
  about: A kind such as `v2/Widget`, with a version but no group
  peer: Kyverno looks for the kind only in the core group, and rejects the policy
  what: Portcullis accepts a rule that names a kind with a version but no group, such as `v2/Widget`, and matches that kind in every API group
  reason: Kyverno's documentation allows this form
  advice: If the policy must also run in Kyverno, add the group, as in `example.com/v2/Widget`
  directions: [admits-more, kyverno-fails]
  policy: rule.family == 'classic' && rule.kinds.exists(k, k.matches('^v[0-9][a-z0-9]*/[A-Z]') && !k.matches('^v1/(Pod|Service|ConfigMap|Secret|Namespace)$'))
  request: m.request.operation == 'INSTALL' && m.request.object == rule.document && said.contains('failed to get GVR for kind')
- id: unchecked-rules
  about: An invalid classic rule in a policy that also names an unknown kind, such as `*/*/Pod`
  peer: Kyverno stops checking the policy at the unknown kind, and stores it
  what: Portcullis rejects a classic policy that has an invalid rule, even if the policy also names an unknown kind, such as `*/*/Pod`
  reason: Kyverno rejects the same rule once the kind exists
  advice: Run `portcullis check`, and correct the rule
  directions: [denies-more]
  policy: rule.family == 'classic' && rule.resources.exists(r, r.matches('/[A-Z]'))
  request: m.request.operation == 'INSTALL' && m.request.object == rule.document
- id: versions-in-one-webhook
  about: Classic policies that name different versions of one kind
  peer: Kyverno then applies each policy only to requests in the version that it names
  what: If one classic policy names `autoscaling/v1` of a kind and another names `autoscaling/v2`, for example, Portcullis applies both policies to requests in either version
  reason: What a policy checks should not depend on which other policies exist
  advice: Run `portcullis scan` to check that your objects pass all of these policies
  directions: [admits-more, denies-more, other-object, other-message]
  level: attention
  subject: Classic policies for different versions of one kind
  policy: >-
    rule.family == 'classic' && rule.type in ['validate', 'verifyImages', 'mutate'] && rule.kindsWithVersions.exists(k, k.contains('/')) &&
    rules.exists(r, r.family == 'classic' && r.type == rule.type &&
    r.subject != rule.subject && r.kinds.exists(other, !(other in rule.kinds) && rule.kindsWithVersions.exists(k,
    k.matches('^([^/]+[.][^/]+|autoscaling)/v[0-9][^/]*/[^/]+$') && !k.matches('^(networking|rbac.authorization).k8s.io/') && k.split('/')[2] ==
    other.split('/').reverse()[0])))
  request: blamed
- id: cel-rule-kinds
  about: A classic `validate.cel` rule whose kind has wildcards or several versions
  peer: Kyverno can reject such a policy, because it tries to turn the rule into a ValidatingAdmissionPolicy
  what: Portcullis accepts a classic `validate.cel` rule that names a kind with wildcards, or a kind that has several API versions
  reason: The webhook can evaluate the rule as it is written
  advice: If the policy must also run in Kyverno, name the kind with its group and version
  directions: [admits-more, kyverno-fails]
  policy: >-
    rule.family == 'classic' && rule.spec.?validate.?cel.hasValue() && size(rule.document.spec.rules) == 1 &&
    rule.kinds.exists(k, k != '*' && (k.contains('*') || !k.contains('/') && !(k in ['Pod', 'Service', 'ConfigMap', 'Secret', 'Namespace',
    'Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'Job', 'CronJob', 'Ingress'])))
  request: m.request.operation == 'INSTALL' && m.request.object == rule.document && said.contains('no unique match for kind')
- id: deprecation-warning
  about: The warning that you get when you write a classic policy
  peer: Kyverno warns that the kind will be removed
  what: When you apply a classic policy or exception, Portcullis gives no warning about its kind
  reason: Portcullis keeps the classic kinds
  directions: [other-message]
- id: unknown-kinds
  about: A request for a kind whose CRD was just installed
  peer: Kyverno denies the request
  what: Just after a CRD is installed, a request for its kind can arrive before API discovery lists that kind. Portcullis evaluates the policies for that request as usual
  reason: The API server only sends kinds that exist
  directions: [admits-more, kyverno-fails]
  undetected: Policy files do not show when a CRD will be installed
  recorded:
    - id: unknown-kinds-are-evaluated
      kind: kyverno-admission
      data: kyverno-admission
      when: {expect.status.message: "resource * not found in group *"}
      exactly: "allowed"
- id: absent-object-is-null
  about: A ValidatingPolicy, or an exception for one, that compares `oldObject` or `object` with `null`
  peer: Kyverno uses an empty map in both cases, so a test such as `oldObject == null` is never true there
  what: In a ValidatingPolicy and its exceptions, Portcullis sets `oldObject` to null on CREATE and CONNECT, and `object` to null on DELETE
  reason: The documentation of both Kubernetes and Kyverno says that these variables are null
  advice: Test the policy with a creation and a deletion, because its comparison with null can now be true
  directions: [admits-more, denies-more, other-message]
  level: attention
  policy: >-
    rule.family == 'cel' && rule.reads.exists(r, r.nullTest && r.path in ['object', 'oldObject'] && (rule.type == 'exception' ?
    rule.spec.?policyRefs.orValue([]).exists(p, p.?kind.orValue('').endsWith('ValidatingPolicy')) :
    rule.type == 'validate' && rule.operations.exists(o, o in (r.path == 'object' ? ['DELETE', '*'] : ['CREATE', 'CONNECT', '*']))))
  request: >-
    (blamed || rules.exists(r, r.subject in rule.exempts && said.contains(r.policy))) &&
    rule.reads.exists(r, r.nullTest && (r.path == 'oldObject' && m.request.operation in ['CREATE', 'CONNECT', 'SCAN'] ||
    r.path == 'object' && m.request.operation == 'DELETE'))
- id: user-of-scans
  about: A ValidatingPolicy that reads `request.userInfo` in a background scan
  peer: Kyverno leaves those fields out, so the policy ends in an error
  what: A background scan has no requesting user. If a ValidatingPolicy reads `request.userInfo` during a scan, Portcullis gives it a user with an empty name and no groups
  reason: "`portcullis apply` uses the same empty user when you check a manifest without naming one"
  advice: "If the policy makes no sense without a user, turn its scans off with `evaluation.background.enabled: false`"
  directions: [admits-more, denies-more, other-message, kyverno-fails]
  policy: >-
    rule.family == 'cel' && rule.type == 'validate' && rule.spec.?evaluation.?background.?enabled.orValue(true) &&
    rule.reads.exists(r, r.path.startsWith('request/userInfo/'))
  request: blamed && m.request.operation == 'SCAN'
- id: audit-never-denies
  about: "An Audit policy with `failurePolicy: Fail`"
  peer: With Kyverno, such a policy denies the request if Kyverno is down, or if one of the policy's match conditions ends in an error
  what: "An Audit policy never denies a request in Portcullis, even with `failurePolicy: Fail`"
  reason: A policy that only audits should never block anything
  advice: Use the action Deny if the policy is meant to block requests
  directions: [admits-more, other-message]
  policy: >-
    rule.type == 'validate' && rule.failurePolicy == 'Fail' && rule.family == 'cel' && size(rule.spec.?matchConditions.orValue([])) != 0 &&
    !('Deny' in rule.spec.?validationActions.orValue(['Deny']))
  request: matched && m.kyverno.message.contains('resulted in error')
- id: own-failure-policy
  about: "`Ignore` and `Fail` policies behind one webhook"
  peer: Kyverno denies the request in that case. The webhook configurations that Kyverno writes itself do not use this path
  what: If your own webhook configuration calls the path `/validate`, one call runs both `Ignore` and `Fail` policies. Portcullis then still ignores an error in an `Ignore` policy
  reason: Each policy's own `failurePolicy` applies
  directions: [admits-more, kyverno-fails]
  undetected: Policy files do not show whether a webhook configuration of your own calls `/validate`
  recorded:
    - id: errors-count-as-their-policy-says
      kind: kyverno-admission
      data: kyverno-admission
      when: {path: /validate, policies.*.spec.failurePolicy: Ignore}
      answer: "warning: policy "
- id: ignored-failures
  about: "`--ignore-failures`, and policies that exceed a limit"
  peer: Kyverno 1.19 denies a request after an error in a ValidatingPolicy, and does not have these limits
  what: "Apart from the errors that `failurePolicy: Ignore` covers, Portcullis admits a request that it cannot judge in two cases. One is that a ValidatingPolicy ends in an error, and you have started the server with `--ignore-failures`. The other is that a policy with `failurePolicy: Ignore` exceeds its [limits on time and memory](reference/server-guarantees/limits.md)"
  reason: "Both `--ignore-failures` and `failurePolicy: Ignore` ask to admit a request that cannot be judged"
  advice: "If nobody may bypass a policy, give it `failurePolicy: Fail`, and do not pass `--ignore-failures`"
  directions: [admits-more]
  policy: >-
    rule.type in ['validate', 'verifyImages'] && rule.family != 'native' && rule.failurePolicy == 'Ignore'
  undetected: The command lists your `Ignore` policies, but cannot know whether you will start the server with `--ignore-failures`
- id: throttled-lookups
  about: Lookups that are throttled or time out
  peer: In Kyverno 1.19, a classic rule goes on with the `default` of its `apiCall`, and a ValidatingPolicy denies the request. Kyverno 1.20 lets the `failurePolicy` decide too
  what: If a policy reads another object and the API server is too busy to answer in time, Portcullis lets the policy's `failurePolicy` decide. It does the same if the answer exceeds one of its own limits, such as its memory for lookups
  reason: Anybody can [put load on the API server](reference/server-guarantees/lookups.md#under-load). If a slow lookup gave its `default` value, a user could overload the API server on purpose to change a policy's verdict
  advice: "Use `failurePolicy: Fail` for policies that nobody may bypass"
  directions: [admits-more, denies-more]
  policy: >-
    rule.type in ['validate', 'verifyImages', 'mutate'] && size(rule.lookups) != 0 && (rule.failurePolicy == 'Ignore' || rule.fields.exists(f,
    f.path.endsWith('apiCall/default')))
- id: long-computed-patterns
  about: A regular expression of more than 64 KiB
  peer: Kyverno 1.19 accepts a regular expression of that size, and Kyverno 1.20 reports an error from 16 KiB on
  what: If a policy computes a regular expression of more than 64 KiB, or passes one to a JMESPath function, Portcullis reports an error. The policy's `failurePolicy` then decides
  reason: Compiling such a large expression could take more memory than the container has
  advice: "If a policy takes a regular expression from the object that it checks, give it `failurePolicy: Fail`"
  directions: [admits-more, denies-more]
  policy: >-
    rule.type in ['validate', 'verifyImages'] && rule.family != 'native' && rule.failurePolicy == 'Ignore' && rule.calls.exists(c,
    c.matches('^(regex|matches$|find$|findAll$)'))
  undetected: The command lists the `Ignore` policies that use regular expressions, but cannot know how long a computed expression will be
- id: no-lock-out
  about: A rule for all kinds, or a rule that protects other policies
  peer: In Kyverno, a rule for `*` also judges changes to policies. Such a rule does not see reviews or Events in Kyverno either, if you keep the `resourceFilters` of Kyverno's chart
  what: In Portcullis, a rule that matches all kinds with `*` cannot stop anybody from updating or deleting a policy, because it does not see those requests. Nor does it see token reviews, access reviews or Events. A rule that names a policy kind, such as ClusterPolicy, does see updates and deletions of that kind, but cannot block them while Portcullis is down
  reason: You must always be able to [repair or delete a faulty policy](reference/server-guarantees/lock-out.md)
  advice: To protect policies, name their kinds in the rule, and use RBAC to limit who may change them
  directions: [admits-more]
  common: 7
  policy: >-
    rule.type in ['validate', 'mutate'] && rule.family != 'native' && rule.ns == '' && rule.resources.exists(r, r in ['*', '*/*'] ||
    r.matches('^(cluster|(namespaced)?((image)?validating|mutating|generating|deleting)|(cluster)?cleanup|(validating|mutating)admission)?polic(ies|yexceptions|ybindings)$'))
- id: finished-deletions
  about: The final deletion of a terminating Pod
  peer: In Kyverno, such a policy denies the garbage collector's request. It also denies the kubelet's request, unless you exclude the group `system:nodes`, which Kyverno's chart does by default
  what: Once a Pod is terminating, Portcullis always lets its kubelet or the Pod garbage collector delete it, even if a policy denies deletions
  reason: The Pod's containers have already stopped, so a denial would only [keep a node drain from finishing](reference/server-guarantees/lock-out.md#kubernetes-can-always-tidy-up)
  advice: If your policy is meant to keep Pods on their nodes, let it match `pods/eviction` as well as DELETE
  directions: [admits-more]
  policy: >-
    rule.type == 'validate' && rule.family != 'native' && rule.resources.exists(r, r in ['pods', '*', 'pods/*', '*/*']) && (rule.operations.exists(o, o in
    ['DELETE', '*']) || size(rule.operations) == 0 && rule.fields.exists(f, f.path in ['validate/deny', 'validate/cel']))
- id: health-taints
  about: The taints that record a node's health
  peer: Kyverno applies policies to such an update, unless its `resourceFilters` exempt Nodes, which they do by default in Kyverno's chart
  what: Kubernetes' node controller records a node's health in taints under `node.kubernetes.io/`. Portcullis never denies or mutates an update in which that controller changes only those taints
  reason: If a policy denied the removal of such a taint, a node that has recovered [could never run Pods again](reference/server-guarantees/lock-out.md#kubernetes-can-always-tidy-up)
  directions: [admits-more, other-object]
  policy: >-
    rule.type in ['validate', 'mutate'] && rule.family != 'native' && rule.resources.exists(r, r in ['nodes', '*', 'nodes/*', '*/*']) &&
    (size(rule.operations) == 0 || rule.operations.exists(o, o in ['UPDATE', '*']))
- id: updates-that-tidy-up
  about: Updates with which Kubernetes finishes a deletion or reports a lost node
  peer: Kyverno applies policies to them, so a policy can keep a deleted object from going away
  what: Portcullis never denies or mutates [certain updates by Kubernetes' own components](reference/housekeeping.md#never-denied). Those updates only remove a finalizer, change an owner, or report a lost node or a stopped Pod
  reason: If a policy denied these updates, a deletion would never finish, and a lost node would still look ready
  directions: [admits-more, other-object]
  policy: >-
    rule.type in ['validate', 'mutate'] && rule.family != 'native' && (size(rule.operations) == 0 || rule.operations.exists(o, o in ['UPDATE', '*'])) &&
    rule.reads.exists(r, r.path.matches('^(object|oldObject)/metadata/(finalizers|ownerReferences)'))
  undetected: The command lists only the policies that read finalizers or owners. Under Kyverno, any other policy that matches UPDATE can deny these updates too, if the object already violates that policy
- id: housekeeping-in-outages
  about: Requests that Portcullis needs in order to start again
  peer: While Kyverno is down, a `Fail` policy blocks these requests
  what: While Portcullis is down, [the requests that it needs in order to start](reference/housekeeping.md#admitted-during-an-outage) are admitted, even if a `Fail` policy matches them. These are requests that preempt a Pod to make room, register a new node, or repair the permissions of Portcullis
  reason: Without these requests, Portcullis could not come back when all nodes are full or new, or after it has lost its permissions
  directions: [admits-more]
  policy: >-
    rule.type in ['validate', 'mutate'] && rule.family != 'native' && rule.failurePolicy == 'Fail' && rule.resources.exists(r, r == 'pods' &&
    (rule.operations.exists(o, o in ['DELETE', '*']) || size(rule.operations) == 0 && rule.type == 'validate' && !rule.fields.exists(f, f.path in
    ['validate/pattern', 'validate/anyPattern'])) ||
    r.matches('^(pods/(status|[*])$|([*]|nodes|csinodes|certificatesigningrequests|clusterroles|clusterrolebindings)(/|$))'))
- id: deletions-in-outages
  about: Deletions during an outage
  peer: While Kyverno is down, its webhook blocks the deletion
  what: While Portcullis is down, you can still delete an object that a classic `pattern` or `anyPattern` rule matches, if that rule names no `operations`
  reason: Such a rule never denies a deletion, so the API server does not need to ask Portcullis about one
  directions: [admits-more, kyverno-fails]
  policy: >-
    rule.failurePolicy == 'Fail' && size(rule.operations) == 0 && rule.fields.exists(f, f.path in ['validate/pattern', 'validate/anyPattern']) &&
    !has(rule.spec.preconditions) && size(rule.spec.?context.orValue([])) == 0
- id: warnings-of-denials
  about: Warnings on a denied request
  peer: Kyverno can leave those warnings out
  what: When Portcullis denies a request, it also returns the warnings of Audit policies that have `emitWarning`
  reason: The user learns of all violations at once
  directions: [other-message]
- id: one-denial
  about: Several classic policies deny one request
  peer: Kyverno names only the policies of whichever of its webhooks answers first
  what: If several classic policies deny a request, Portcullis names all of them in one message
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
  about: "`failureActionOverrides` with a `namespaceSelector`"
  peer: Kyverno looks up the Namespace's labels only if some `match` or `exclude` also has a `namespaceSelector`. Otherwise Kyverno misses the entry, so the rule keeps its usual action in that Namespace. An Audit rule then only warns, although the entry says Enforce
  what: An entry of `failureActionOverrides` switches a rule to Enforce or Audit in some namespaces. Portcullis applies the entry if the Namespace matches the entry's `namespaceSelector`. If the entry also lists `namespaces`, the Namespace must be among them too
  reason: An override should not depend on what other rules contain
  advice: Check that you want the override's action in all the Namespaces that it selects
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
  what: If a cleanup policy or a classic exception matches Namespaces and has a `namespaceSelector`, Portcullis tests that selector against each Namespace's own labels
  reason: If the selector were ignored, every Namespace would be deleted or exempt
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
  what: Portcullis rejects a cleanup policy that reads `request.object`
  reason: The variable never has a value, so a default in the expression would decide about deleting every object
  advice: Write `target` instead of `request.object`
  directions: [denies-more]
- id: pod-status
  about: A rule that matches or excludes `Pod/status`
  peer: If the policy also has a rule for Pods, Kyverno takes `Pod/status` to cover the ephemeral containers that `kubectl debug` adds, too
  what: In Portcullis, the kind `Pod/status` in a rule's `match` or `exclude` stands only for updates of a Pod's status
  reason: A rule that excludes `Pod/status` should not exempt debug containers by accident
  advice: If you mean ephemeral containers too, add `Pod/ephemeralcontainers` to the kinds
  directions: [admits-more, denies-more]
  level: attention
  policy: >-
    rule.family == 'classic' && rule.type == 'validate' && rule.fields.exists(f, f.item && f.key == 'kinds' && type(f.value) == string &&
    f.value.matches('(^|/)Pod[/.]status$') && (f.path.startsWith('exclude/') || !('pods' in rule.resources))) && related.exists(r, r.subject == rule.subject
    && r.resources.exists(k, k in ['pods', '*']))
  request: m.request.?subresource.orValue('') == 'ephemeralcontainers' && said.contains(rule.policy)
- id: subresource-wildcards
  about: A classic rule for `Pod/*`
  peer: In a cluster, Kyverno applies the rule only to the subresources
  what: In Portcullis, a classic rule for a kind such as `Pod/*` matches the Pod itself as well as its subresources
  reason: Kyverno's CLI matches the Pod itself too, so the policy's tests already expect that
  advice: If you mean only subresources, list them, as in `Pod/exec`
  directions: [admits-more, denies-more, other-object, other-message]
  level: attention
  policy: >-
    rule.resources.filter(r, rule.family == 'classic' && rule.type != 'exception' && r.endsWith('/*') && r != '*/*' &&
    !(r.replace('/*', '') in rule.resources))
  request: >-
    blamed && !has(m.request.subresource) && (m.direction != 'admits-more' || rule.type == 'mutate')
- id: exact-mutations
  about: "A MutatingPolicy with `matchPolicy: Exact`"
  peer: Kyverno 1.19 ignores the setting, and mutates requests in all versions. Kyverno 1.20 obeys it
  what: "If a MutatingPolicy has `matchPolicy: Exact`, Portcullis mutates only requests in the API versions that the policy names"
  reason: "That is what `matchPolicy: Exact` asks for"
  advice: "To mutate all versions, remove `matchPolicy: Exact`"
  directions: [admits-more, denies-more, other-object]
  policy: >-
    rule.family == 'cel' && rule.type == 'mutate' && rule.spec.?matchConstraints.?matchPolicy.orValue('') == 'Exact' &&
    rule.spec.matchConstraints.?resourceRules.orValue([]).exists(r, !('*' in r.?apiVersions.orValue([])) && r.?apiGroups.orValue([]) != [''])
  request: >-
    matched && !rule.spec.matchConstraints.resourceRules.exists(r, r.apiVersions.exists(v, m.request.object.apiVersion.endsWith('/' + v)))
- id: own-writes-are-mutated
  about: A MutatingPolicy matches an object that a generate or mutate-existing rule writes
  peer: Kyverno skips those writes because of `skipBackgroundRequests`
  what: In Portcullis, a MutatingPolicy also mutates the objects that generate and mutate-existing rules write
  reason: In Portcullis, `skipBackgroundRequests` applies only to policies that mutate existing objects
  advice: To skip those writes, add a match condition that leaves out the ServiceAccount `portcullis-controllers`
  directions: [other-object]
  level: attention
  policy: >-
    rule.family == 'cel' && rule.type == 'mutate' && rule.spec.?evaluation.?skipBackgroundRequests.orValue(true) &&
    rule.spec.?evaluation.?admission.?enabled.orValue(true) ?
    rules.filter(r, (r.type == 'generate' || rule.operations.exists(o, o in ['UPDATE', '*'])) &&
    r.products.exists(p, p in rule.resources || '*' in rule.resources)).map(r, r.subject) : []
- id: mutation-writes-order
  about: Two classic policies set the same field
  peer: Kyverno runs them in no defined order, so the field may get another value there
  what: If two classic policies set the same field, Portcullis runs them in the order of their names
  reason: The result should be the same for every request
  advice: To choose the order yourself, put both rules into one policy, where they run from top to bottom
  directions: [admits-more, denies-more, other-object]
  common: 5
  code: mutation-order
  policy: >-
    rule.competitors.filter(c, rule.family == 'classic' && c.how == 'writes' && c.kind in ['Policy', 'ClusterPolicy'] &&
    c.subject > rule.subject).map(c, c.subject + ' (' + c.field + ')')
  request: matched && written
- id: mutation-reads-order
  about: A classic mutation reads a field that another policy sets
  peer: Kyverno runs them in no defined order, so the two engines may mutate the same object differently
  what: If a classic mutation reads a field that another policy sets, its result depends on which runs first. Portcullis runs policies in the order of their names
  reason: The result should be the same for every request
  advice: To choose the order yourself, put both rules into one policy, where they run from top to bottom
  directions: [admits-more, denies-more, other-object]
  level: attention
  code: mutation-order
  policy: >-
    rule.competitors.filter(c, rule.family == 'classic' && c.how == 'reads' && c.kind in ['Policy', 'ClusterPolicy']).map(c, c.subject + ' (' + c.field + ')')
  request: matched && written
- id: mutation-loops-order
  about: A classic `foreach` loops over a list into which another policy inserts
  peer: Kyverno runs them in no defined order
  what: If a classic `foreach` loops over a list into which another policy inserts an item, it sees that item only if the other policy runs first. Portcullis runs policies in the order of their names
  reason: The result should be the same for every request
  advice: To choose the order yourself, put both rules into one policy, where they run from top to bottom
  directions: [admits-more, denies-more, other-object]
  code: mutation-order
  policy: >-
    rule.family == 'classic' && rule.type == 'mutate' && has(rule.spec.mutate.foreach) ? rules.filter(r, r.family == 'classic' && r.type == 'mutate' &&
    r.subject != rule.subject && r.resources.exists(k, k in rule.resources) &&
    r.writes.exists(w, w.byPosition && rule.reads.exists(x, x.path == w.path && x.at.endsWith('foreach/list')))).map(r, r.subject) : []
  request: matched && written
- id: mutating-policies-order
  about: One MutatingPolicy sets a field that another sets or reads
  peer: Kyverno runs them in no defined order
  what: If one MutatingPolicy sets a field that another sets or reads, the result depends on which runs first. Portcullis runs them in the order of their names
  reason: The result should be the same for every request
  advice: To choose the order yourself, put both mutations into one policy, where they run from top to bottom
  directions: [admits-more, denies-more, other-object]
  code: mutation-order
  policy: >-
    rule.competitors.filter(c, rule.family == 'cel' && c.kind == rule.kind && (c.how == 'reads' || c.subject > rule.subject)).map(c, c.subject + ' (' + c.field + ')')
  request: matched && written
- id: exempt-objects
  about: Rules that act on an object that is exempt from admission
  peer: Kyverno 1.19 ignores the selectors and some filters, such as those by name, so it does run these rules. A DeletingPolicy in Kyverno 1.20 spares such objects too
  what: If a resource filter or a selector of the webhooks exempts an object, Portcullis does not run cleanup, mutate-existing or `generateExisting` rules for it
  reason: Exempt objects should not be changed
  advice: Narrow the filter or selector if the rule should reach the object
  directions: [other-object]
- id: webhooks-list
  about: A list under the key `webhooks` in Kyverno's ConfigMap
  peer: Kyverno 1.19 and 1.20 ignore a list there, so the selectors exempt nothing
  what: The key `webhooks` in Kyverno's ConfigMap holds selectors that exempt namespaces and objects from all policies. If its value is a list, Portcullis uses the selectors of the first item, as older versions of Kyverno did
  reason: Your cluster may rely on those selectors to exempt its system namespaces
  advice: If the selectors should not exempt anything, remove the list from the ConfigMap
  directions: [admits-more]
  undetected: The `webhooks` list is in Kyverno's ConfigMap, and the command reads only policies. `migrate plan` reports the list
- id: order-in-messages
  about: The order of policies, controls and operators in messages
  peer: Kyverno's order is random
  what: When a message lists several policies, Pod Security controls or operators, Portcullis sorts them by name, with cluster-wide policies first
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
  what: In Portcullis, a policy's POST to the API server fails, unless it is a SubjectAccessReview
  reason: A lookup must not change the cluster
  advice: Create objects with a generate rule instead. Replace a LocalSubjectAccessReview with a SubjectAccessReview that names the namespace
  directions: [denies-more]
  level: attention
  policy: rule.posts.exists(p, !(p in ['subjectaccessreviews', '/apis/authorization.k8s.io/v1/subjectaccessreviews']))
- id: native-not-in-kyverno
  about: A generated native policy that Kyverno's flags switch off
  peer: Kyverno has not generated it, because its flags switch that kind of native policy off
  what: Portcullis will generate the native policy that your policy asks for. Resource filters and excluded namespaces do not apply to a native policy
  reason: Portcullis has one controller for both kinds of native policies
  advice: If you rely on those exemptions, turn off the generation in your policy
  directions: [denies-more, other-object]
  level: attention
- id: native-not-generated
  about: A generated native policy that Kyverno cannot translate
  peer: Kyverno has not generated it, because it cannot translate your policy
  what: Portcullis may generate the native policy that your policy asks for. Resource filters and excluded users do not apply to a native policy, even after you roll back to Kyverno
  reason: Portcullis can translate more policies
  advice: If you rely on those exemptions, turn off the generation in your policy
  directions: [denies-more, other-object]
  level: attention
- id: native-failure-policy
  about: "A policy with `failurePolicy: Ignore` asks for a generated ValidatingAdmissionPolicy"
  peer: "Kyverno gives the generated policy `failurePolicy: Fail`"
  what: "If a policy has `failurePolicy: Ignore` and asks for a generated ValidatingAdmissionPolicy, Portcullis gives the generated policy `Ignore` too. An evaluation error then admits the request"
  reason: The generated policy should have the `failurePolicy` that you wrote
  advice: "If an error should deny the request, set `failurePolicy: Fail` in your policy"
  directions: [admits-more]
  level: attention
  policy: >-
    rule.family == 'cel' && rule.type == 'validate' && rule.failurePolicy == 'Ignore' &&
    rule.spec.?autogen.?validatingAdmissionPolicy.?enabled.orValue(false)
- id: own-namespace-object
  about: A namespaced CEL policy that matches its own Namespace object
  peer: In Kyverno, a namespaced CEL policy in `shop` can deny or mutate changes to the Namespace `shop`
  what: Portcullis never applies a namespaced policy to the Namespace object that contains it
  reason: A Namespace is a cluster-scoped object, and its labels decide which policies apply inside it. So a namespaced policy should not be able to change those labels, or to block a change of them
  advice: Move the rule for Namespaces into a cluster-wide policy
  directions: [admits-more, other-object]
  level: attention
  policy: >-
    rule.type in ['validate', 'mutate'] && rule.family != 'native' && rule.kind.startsWith('Namespaced') && rule.resources.exists(r, r in ['namespaces',
    '*', '*/*'])
- id: excluded-namespaces
  about: Requests in `kube-system`, `kube-node-lease` and the namespace of Portcullis
  peer: Kyverno's chart exempts `kube-system` and Kyverno's own namespace too, but you can remove those exemptions
  what: Portcullis enforces no policy in `kube-system`, in `kube-node-lease` or in [its own namespace](deploy.md#excluded-namespaces)
  reason: The cluster must be able to start while Portcullis is down. Kubernetes advises every webhook to leave these namespaces alone
  advice: Use a native policy for these namespaces
  directions: [admits-more, other-object]
  undetected: Policy files do not show whether Kyverno's ConfigMap exempts these namespaces
  request: matched && m.request.object.metadata.?namespace.orValue(m.request.object.metadata.?name.orValue('')) in ['kube-system', 'kube-node-lease', 'portcullis']
- id: requests-of-kyverno
  about: A MutatingPolicy, and a request of Kyverno's background controller
  peer: Kyverno skips the requests of its own controller
  what: While both engines run, a MutatingPolicy in Portcullis also mutates the objects that Kyverno's background controller writes
  reason: In Portcullis, `skipBackgroundRequests` applies only to policies that mutate existing objects
  directions: [other-object]
  undetected: Policy files do not show who sends a request
  request: matched && rule.family == 'cel' && rule.type == 'mutate' && m.request.?user.orValue('').matches('^system:serviceaccount:kyverno:.*background')
- id: overrides-of-cluster-objects
  about: Overrides of the action, for a Namespace or another cluster-scoped object
  peer: Kyverno applies an Audit override when the Namespace that it selects is itself updated or deleted. It does not apply an Enforce override for `*` to cluster-scoped objects, and sometimes warns instead
  what: In Portcullis, an override of a rule's action sees a Namespace or another cluster-scoped object as being in no namespace. So an Audit override for `dev` does not relax the rules for the Namespace `dev` itself, and an Enforce override for `*` also covers cluster-scoped objects
  reason: A Namespace's labels decide which policies apply inside it, so relaxing its content should not relax the rules for those labels
  advice: Use `match` and `exclude` to choose the cluster-scoped objects that a rule applies to
  directions: [denies-more, other-message]
  policy: >-
    rule.type == 'validate' && rule.family == 'classic' && !rule.controllers &&
    size(rule.spec.?validate.?failureActionOverrides.orValue([]) + rule.document.spec.?validationFailureActionOverrides.orValue([])) != 0 &&
    rule.resources.exists(r, !(r.split('/')[0] in ['pods', 'services', 'configmaps', 'secrets', 'serviceaccounts', 'deployments', 'statefulsets', 'daemonsets',
    'replicasets', 'jobs', 'cronjobs', 'ingresses']))
  request: blamed && !has(m.request.object.metadata.namespace)
- id: overrides-that-warn
  about: A policy's override that does not decide a rule's action
  peer: Kyverno admits the request too, but sends a warning even without `emitWarning`
  what: If both a policy and its rule set actions or overrides, and the result is Audit, Portcullis warns the client only if the policy has `emitWarning`
  reason: An Audit rule should behave the same, however it got its action
  directions: [other-message]
  policy: >-
    size(rule.document.spec.?validationFailureActionOverrides.orValue([])) != 0 &&
    (rule.spec.?validate.?failureAction.hasValue() || rule.spec.?validate.?failureActionOverrides.hasValue())
  request: blamed && size(m.kyverno.?warnings.orValue([])) != 0
- id: audit-overrides-always-hold
  about: A policy's Audit override, in a policy that also has webhook conditions or image rules
  peer: Kyverno normally does the same, but denies if the policy also has `webhookConfiguration.matchConditions` or a `verifyImages` rule
  what: "In Portcullis, an Audit entry of `validationFailureActionOverrides` always relaxes a `validate` rule that has `failureAction: Enforce` and no overrides of its own"
  reason: Kyverno's API reference says that the entry sets the action in its namespaces, and that webhook conditions only filter requests
  advice: Check that the rule should only audit in those namespaces
  directions: [admits-more]
  level: attention
  policy: >-
    rule.spec.?validate.?failureAction.orValue('') == 'Enforce' && size(rule.spec.validate.?failureActionOverrides.orValue([])) == 0 &&
    rule.document.spec.?validationFailureActionOverrides.orValue([]).exists(o, o.?action.orValue('') in ['Audit', 'audit']) &&
    (size(rule.document.spec.?webhookConfiguration.?matchConditions.orValue([])) != 0 || related.exists(r, r.subject == rule.subject && r.type == 'verifyImages'))
  request: blamed && has(m.request.object.metadata.namespace)
- id: empty-exclusions
  about: "An exclusion with only empty lists, such as `subjects: []`"
  peer: Kyverno can take it to exclude everything, so the rule may never have had an effect
  what: "In Portcullis, an entry of `exclude` that has only empty lists, such as `subjects: []` or `namespaces: []`, excludes nothing"
  reason: A Helm template renders such an entry when nobody is meant to be exempt
  advice: Run `portcullis scan` to see which objects violate the rule, before Portcullis enforces it
  directions: [denies-more, other-object, other-message]
  level: attention
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.path in ['exclude', 'exclude/any', 'exclude/all'] && type(f.value) == map &&
    [f.value.filter(k, !(k in ['resources', 'any', 'all'])).map(k, f.value[k]) +
    (type(f.value.?resources.orValue(null)) == map ? f.value.resources.map(k, f.value.resources[k]) : [])]
    .exists(values, values.exists(v, v in [[], {}]) && values.all(v, v in [[], {}, '', null])))
  request: blamed
- id: provable-mistakes
  about: A policy or exception with a part that cannot do what it says
  peer: Kyverno 1.19 stores such a policy or exception, and ignores the part
  what: "Portcullis refuses a write that introduces a [provable mistake](reference/checking-files/check.md#provable-mistakes), such as `namespaces: []` as an exception's only limit, or a second item in a pattern's list. A stored policy or exception that has one still loads, and you can edit it"
  reason: The part checks nothing or exempts everything, and no request would show that
  advice: Correct the fields that `portcullis check` names, before you create the object again or restore it into a new cluster
  directions: [denies-more]
  level: attention
  policy: rule.provableMistakes
  request: m.request.operation == 'INSTALL' && m.request.object == rule.document
- id: rules-with-only-assert
  about: A rule whose only check is `assert`
  peer: Kyverno evaluated such a rule before version 1.19, and now rejects it too
  what: A rule whose only check is `assert` checks nothing. Portcullis loads a stored policy with such a rule, but rejects a new one and any change of the spec that keeps the rule
  reason: An invalid stored policy would deny every request that it matches
  advice: Write the check as a pattern, or as a ValidatingPolicy
  directions: [admits-more]
  level: attention
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.path.startsWith('validate/assert/')) &&
    !['pattern', 'anyPattern', 'deny', 'foreach', 'cel', 'podSecurity', 'manifests'].exists(k, k in rule.spec.validate)
- id: kinds-of-subresources
  about: A rule for `PodExecOptions`, `Eviction`, `Scale` or another kind of a subresource
  peer: Kyverno stores the policy, but the rule never applies
  what: Portcullis rejects a classic policy whose only kind is that of a subresource, such as `PodExecOptions`, `Eviction` or `Scale`
  reason: The policy would not be enforced
  advice: Name the subresource, as in `Pod/exec`, `Pod/eviction` or `Deployment/scale`
  directions: [denies-more]
  level: attention
  policy: rule.family == 'classic' && rule.kinds.exists(k, k.matches('(^|/)(Scale|Eviction|TokenRequest|(Pod|Node|Service)[A-Za-z]+Options)$'))
  request: m.request.operation == 'INSTALL' && m.request.object == rule.document && said.contains('unable to convert GVK')
- id: debugging-violating-pods
  about: "`kubectl debug` on a Pod that already violates a classic rule"
  peer: Kyverno tolerates the existing violation, and so admits any debug container, even a privileged one
  what: If a Pod already violates an enforced rule that has `podSecurity` or reads `ephemeralContainers`, Portcullis [denies every debug container](policies.md#what-a-rule-for-pods-does-not-see) for that Pod
  reason: An old violation must not excuse a new container
  advice: Repair the workloads that `portcullis scan` lists, or write exceptions for them
  directions: [denies-more]
  policy: >-
    rule.family == 'classic' && rule.type == 'validate' && rule.checksDebugging && rule.resources.exists(r, r in ['pods', '*']) &&
    !has(rule.spec.preconditions) && !has(rule.spec.validate.cel) && rule.spec.validate.?allowExistingViolations.orValue(true) != false
  request: m.request.?subresource.orValue('') == 'ephemeralcontainers'
- id: cel-policies-see-debugging
  about: A CEL policy for `pods` that reads `ephemeralContainers`
  peer: Kyverno never shows that request to the policy, and so admits any debug container
  what: If a ValidatingPolicy or ImageValidatingPolicy matches updates of Pods and reads `ephemeralContainers`, Portcullis [also applies it to `kubectl debug`](policies.md#what-a-rule-for-pods-does-not-see), unless it demands what no debug container can have
  reason: No other request can add such a container, so the policy would not check what it says
  advice: Give your debug containers a profile that complies, as with `kubectl debug --profile restricted`, and add further fields with `--custom`
  directions: [denies-more, other-message]
  policy: rule.family == 'cel' && rule.checksDebugging
  request: m.request.?subresource.orValue('') == 'ephemeralcontainers'

- id: list-order
  about: The order of list items after a `patchStrategicMerge`
  peer: Kyverno moves every changed item to the front of the list
  what: If a `patchStrategicMerge` changes an item of a list such as `containers`, `initContainers` or `env`, Portcullis leaves that item where it is, and adds new items at the front. Existing items move only if the patch states an order, for example by naming two containers
  reason: The order of these lists matters. For example, init containers run in that order, and an `env` entry can refer only to earlier entries
  advice: To put items at the front of the list in a certain order, name them in that order in the patch. To move just one item to the front, write it with nothing but its `name`
  directions: [admits-more, other-object]
  common: 2
  policy: >-
    rule.fields.filter(f, rule.family == 'classic' && f.item && f.path.contains('patchStrategicMerge/') && type(f.value) == map && f.key in ['containers',
    'initContainers', 'env', 'volumes', 'volumeMounts', 'ports', 'imagePullSecrets', 'hostAliases', 'topologySpreadConstraints'] &&
    !(f.value.?name.orValue(f.value[?'(name)'].orValue('')) in ['*', '?*'] && !f.value.exists(k, k.startsWith('(') && k != '(name)') &&
    !rule.fields.exists(g, g.anchor in ['(', '<'] && g.path.startsWith(f.path + '/') && g.path != f.path + '/name')) && (rule.fields.exists(g, g.anchor !=
    '' && g.path.startsWith(f.path + '/')) || size(f.value) > 1 && rule.fields.exists(g, g.path == f.path && type(g.value) == list && f.value in g.value
    && size(g.value.filter(i, type(i) == map && i[?'$patch'].orValue('') != 'delete')) < 2))).map(f, f.key)
  request: >-
    matched && (reordered || m.request.operation == 'UPDATE' && m.request.object.kind in ['Pod', 'Job'] && m.kyverno.outcome == 'invalid' ||
    rules.exists(r, r.writes.exists(w, w.byPosition)))
  recorded:
    - id: golden-changed-items-keep-their-place
      kind: [kyverno-golden, kyverno-admission]
      data: kyverno-golden
      when: {policies.**.patchStrategicMerge: "*[{*"}
      answer: "in another order: "
- id: null-merge-keys
  about: A variable makes the key of a list item null, such as the `name` of a volume in `patchStrategicMerge`
  peer: Kyverno also skips the item, but drops the object's own items too
  what: If a variable makes the name of a list item in a patch null, Portcullis skips that item and keeps the items that the object already has
  reason: A patch should not remove items that it does not mention
  directions: [other-object, kyverno-fails]
  policy: >-
    rule.fields.exists(f, f.path.contains('patchStrategicMerge/') && (f.value == null || f.variables && f.value != '{{ element.name }}') && f.key in
    ['name', 'mountPath', 'devicePath', 'containerPort', 'port', 'ip', 'topologyKey', 'uid', 'type'] && rule.fields.exists(g, g.item && f.path == g.path +
    '/' + f.key))
  request: >-
    matched && (changed.exists(p, rule.fields.exists(f, f.item && p.contains('/' + f.key) && type(f.value) == map && f.value.exists(k, f.value[k] == null
    || type(f.value[k]) == string && f.value[k].contains('null')))))
- id: anchored-items
  about: Several items with anchors in one list of a patch
  peer: Kyverno applies only the last of them, and can even drop containers
  what: If one list in a patch has several items with anchors, such as two `containers` items that each have a condition on `(image)`, Portcullis applies all of them
  reason: The policy's author wrote each of those items to have an effect
  advice: Check that you want the earlier items to take effect, because Kyverno never applied them
  directions: [admits-more, denies-more, other-object, other-message]
  level: attention
  policy: >-
    rule.fields.exists(f, f.path.contains('patchStrategicMerge/') && type(f.value) == list &&
    size(f.value.filter(i, type(i) == map && i.exists(k, k.startsWith('(')))) > 1)
  request: >-
    matched && (m.direction == 'other-object' ? changed.exists(p, rule.fields.exists(f, f.item && p.contains('/' + f.key))) :
    !('denied' in [m.kyverno.outcome, m.ours.outcome]) || size(rules) > 1 || said.contains('failed to patch'))
  recorded:
    - id: golden-anchored-elements
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.patchStrategicMerge.spec.containers: '*{"(*{"(*'}
      answer: '"name":"a"},{"'
- id: nested-anchored-items
  about: An item with anchors inside another one, such as an `env` entry in a container
  peer: Kyverno tests it for the first container, and reuses the result for the others
  what: A patch can have anchors in a list inside another list, such as a condition on an `env` entry of each container. Portcullis tests that condition separately for each container
  reason: Each container has its own `env` entries
  directions: [admits-more, denies-more, other-object, other-message]
  policy: >-
    rule.fields.exists(f, f.item && f.path.contains('patchStrategicMerge/') && rule.fields.exists(g, g.item && g.path.startsWith(f.path + '/') &&
    type(g.value) == map && g.value.exists(k, k.startsWith('('))))
  request: >-
    matched && (m.direction == 'other-object' ? changed.exists(p, rule.fields.exists(f, f.item && p.contains('/' + f.key))) :
    !('denied' in [m.kyverno.outcome, m.ours.outcome]) || size(rules) > 1 || said.contains('failed to patch'))
- id: named-anchored-item
  about: A list item in a patch that has both a plain `name` and an anchor
  peer: Kyverno ignores the name, and patches every item of the list
  what: "If a list item in a patch has both a plain `name` and an anchor, as in `{name: app, +(tty): true}`, Portcullis patches only the item with that name. The name may have wildcards"
  reason: The patch names one item, so the others should stay as they are
  advice: "Write `(name): \"*\"` if you mean every item"
  directions: [admits-more, denies-more, other-object, other-message]
  policy: >-
    rule.fields.exists(f, f.item && f.path.contains('patchStrategicMerge/') && type(f.value) == map && has(f.value.name) &&
    rule.fields.exists(g, g.anchor != '' && g.path.startsWith(f.path + '/')))
  # Such an item adds nothing.
  request: >-
    matched && !m.ours.?message.orValue('').matches('Required value|may not add') &&
    (m.direction == 'other-object' ? changed.exists(p, rule.fields.exists(f, f.item && p.contains('/' + f.key))) :
    !('denied' in [m.kyverno.outcome, m.ours.outcome]) || size(rules) > 1 || said.contains('failed to patch'))
- id: defaults-of-each-item
  about: "`+( )` in a list item that selects several items, such as all containers"
  peer: Kyverno looks only at the first item, and then sets the field in all items or in none
  what: The anchor `+( )` adds a field only if it is missing. If a patch uses it for several list items, such as all containers, Portcullis looks at each item and adds the field where it is missing
  reason: A default should neither overwrite a value nor be left out because of another container
  advice: Run `portcullis apply` on a Pod in which only some containers have the field, and check the result
  directions: [admits-more, denies-more, other-object, other-message]
  common: 4
  level: attention
  policy: >-
    rule.fields.exists(f, f.item && f.path.contains('patchStrategicMerge/') && type(f.value) == map && !has(f.value.name) &&
    (!f.path.contains('foreach/') || f.value[?'(name)'].orValue('*') in ['*', '?*']) &&
    rule.fields.exists(g, g.anchor == '+' && g.path.startsWith(f.path + '/')))
  request: >-
    matched && (m.direction == 'other-object' ? changed.exists(p, rule.fields.exists(f, f.item && p.contains('/' + f.key))) :
    !('denied' in [m.kyverno.outcome, m.ours.outcome]) || size(rules) > 1 || said.contains('failed to patch'))
  recorded:
    - id: golden-anchors-of-each-element
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.patchStrategicMerge: "*[{*+(*"}
      answer: ["pass (mutated ", " object "]
- id: unmerged-lists
  about: An item with anchors in a list such as `tolerations`
  peer: Kyverno removes the items that the anchor does not select
  what: The items of some lists, such as `tolerations`, have no name or other key. If a patch selects items of such a list with an anchor, Portcullis changes those items and keeps the others
  reason: A patch should not remove items that it does not mention
  advice: If you relied on the patch to remove the other items, remove them explicitly with `patchesJson6902`
  directions: [admits-more, denies-more, other-object, other-message]
  level: attention
  policy: >-
    rule.fields.exists(f, f.item && f.path.contains('patchStrategicMerge/') && type(f.value) == map && f.value.exists(k, k.matches('^[+]?[(]')) &&
    !(f.key in ['containers', 'initContainers', 'ephemeralContainers', 'env', 'volumes', 'volumeMounts', 'volumeDevices', 'ports', 'imagePullSecrets',
    'hostAliases', 'topologySpreadConstraints', 'resourceClaims', 'schedulingGates', 'ownerReferences', 'secrets', 'webhooks', 'conditions']))
  request: >-
    matched && (m.direction == 'other-object' ? changed.exists(p, rule.fields.exists(f, f.item && p.contains('/' + f.key))) :
    !('denied' in [m.kyverno.outcome, m.ours.outcome]) || size(rules) > 1 || said.contains('failed to patch'))
- id: anchored-ports
  about: An item with anchors in `ports`
  peer: Kyverno empties or corrupts the list, because it selects ports by name but merges them by number
  what: If a patch selects items of a `ports` list with an anchor, Portcullis changes the selected ports
  reason: The patch should change only the ports that it selects
  advice: Check that you want the patch to take effect, because it never worked in Kyverno
  directions: [admits-more, denies-more, other-object, other-message, kyverno-fails]
  policy: >-
    rule.fields.exists(f, f.item && f.key == 'ports' && f.path.contains('patchStrategicMerge/') && type(f.value) == map &&
    f.value.exists(k, k.matches('^[+]?[(]')))
  request: >-
    matched && (m.direction == 'other-object' ? changed.exists(p, rule.fields.exists(f, f.item && p.contains('/' + f.key))) :
    !('denied' in [m.kyverno.outcome, m.ours.outcome]) || size(rules) > 1 || said.contains('failed to patch'))
- id: ports-without-protocol
  about: A patch for a port without `protocol`
  peer: Kyverno changes nothing
  what: If a patch names a port by its number but gives no `protocol`, Portcullis changes the port with that number
  reason: A port without a `protocol` is a TCP port
  advice: Check that you want the patch to take effect, because changing a port can redirect traffic
  directions: [admits-more, denies-more, other-object]
  level: attention
  policy: >-
    rule.fields.exists(f, f.item && f.key == 'ports' && f.path.contains('patchStrategicMerge/') && type(f.value) == map &&
    (has(f.value.port) || has(f.value.containerPort)) && !has(f.value.protocol) && size(f.value) > 1)
  request: matched && (m.direction != 'other-object' || changed.all(p, p.contains('/ports')))
- id: repeated-items
  about: A `patchStrategicMerge` meets an object that lists an `env` name or a port twice
  peer: Kyverno keeps only the last of the two, whatever the patch is about
  what: If an object lists an `env` name or a port twice, Portcullis keeps both items when it applies a `patchStrategicMerge`
  reason: A patch should not remove items that it does not mention
  directions: [denies-more, other-object, kyverno-fails]
  policy: rule.family == 'classic' && rule.writes.exists(w, w.op == 'merge') && rule.resources.exists(r, !(r in ['configmaps', 'secrets', 'namespaces']))
  request: >-
    matched && (m.ours.outcome == 'invalid' ? m.request.object.kind == 'Service' && m.ours.message.contains('Duplicate value') :
    (m.direction == 'denies-more' || changed.all(p, p.contains('/env'))) && m.request.object.?spec.?containers.orValue([]).exists(c,
    c.?env.orValue([]).exists(e, size(c.env.filter(other, other.name == e.name)) > 1)))
- id: empty-maps
  about: A harmless empty map in a `patchStrategicMerge`
  peer: Kyverno leaves the empty map out
  what: "If a `patchStrategicMerge` contains an empty map that changes no behaviour, such as `emptyDir: {}` or `resources: {}`, Portcullis writes it into the object"
  reason: "A patch should write what it says. With `emptyDir: {}`, both engines store the same Pod anyway, because that is the API server's default for a volume"
  directions: [admits-more, other-object]
  policy: >-
    rule.family == 'classic' && rule.writes.exists(w, w.op == 'merge' && w.value == '{}' &&
    w.path.matches('/(emptyDir|resources|limits|requests|securityContext|labels|annotations|nodeSelector|data)$'))
  request: matched
  recorded:
    - id: empty-maps-stay
      kind: kyverno-admission
      data: kyverno-admission
      when: {policies.**.patchStrategicMerge: "*:{}*"}
      answer: '"emptyDir":{}'
    - id: golden-empty-maps-stay
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.patchStrategicMerge: "*:{}*"}
      answer: '"emptyDir":{}'
- id: meaningful-empty-maps
  about: "An empty map that has a meaning in a `patchStrategicMerge`, such as `podSelector: {}`"
  peer: Kyverno leaves the empty map out
  what: "If a `patchStrategicMerge` contains an empty map such as `podSelector: {}`, Portcullis writes it into the object"
  reason: An empty map can have a meaning. For example, an empty selector matches everything
  advice: Check that you want the empty map in your objects. If not, remove it from the patch
  directions: [admits-more, denies-more, other-object]
  level: attention
  policy: >-
    rule.family == 'classic' && rule.writes.exists(w, w.op == 'merge' && w.value == '{}' && w.path != 'object' &&
    !w.path.matches('/(emptyDir|resources|limits|requests|securityContext|labels|annotations|nodeSelector|data)$'))
  request: matched
- id: conditions-write-nothing
  about: A condition in a patch compares a map or a list, and does not write it into the object
  peer: Kyverno also writes such a map or list into the object
  what: In a patch, a key in parentheses, such as `(labels)`, is a condition. Portcullis only tests it, even if its value is a map or a list
  reason: A condition should not change the object
  directions: [admits-more, denies-more, other-object, other-message, kyverno-fails]
  policy: rule.fields.exists(f, f.anchor == '(' && f.path.contains('patchStrategicMerge/') && type(f.value) in [map, list])
  request: matched
  recorded:
    - id: golden-conditions-write-nothing
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.patchStrategicMerge: ['{"(*)":{*', '{"<(*)":{*']}
      answer: "object default/"
- id: failed-mutations
  about: An error in one rule of a classic mutating policy
  peer: Kyverno drops all changes of the policy, and its later rules see an empty object
  what: "If one mutate rule of a classic policy with `failurePolicy: Ignore` ends in an error, Portcullis skips that rule and applies the policy's other rules. It does the same when it evaluates a policy for a report"
  reason: An error in one rule should not switch the other rules off
  directions: [admits-more, denies-more, other-object, other-message]
  policy: rule.family == 'classic' && rule.type == 'mutate' && rule.failurePolicy == 'Ignore'
  request: >-
    matched && (m.kyverno.?warnings.orValue([]) + m.ours.?warnings.orValue([])).exists(w, w.contains(rule.policy))
  recorded:
    - id: failures-that-a-policy-tolerates
      kind: kyverno-admission
      data: kyverno-admission
      when: {policies.**.patchStrategicMerge: "*{{*", policies.*.spec.failurePolicy: Ignore, expect.warnings.*: "policy *"}
      answer: "patched: {"
    - id: golden-rules-behind-a-failed-mutation
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.mutate: "*", expect.results.*.result: error}
      answer: ["fail (", "pass ("]
- id: reinvoked-patches
  about: "A MutatingPolicy with `reinvocationPolicy: IfNeeded` whose patch removes, moves or inserts"
  peer: Kyverno ignores `reinvocationPolicy`. Version 1.19 runs the policy once, and 1.20 runs it again whenever the API server calls its webhook a second time
  what: "If a MutatingPolicy has `reinvocationPolicy: IfNeeded`, Portcullis runs it a second time after a later change to the object. A JSON Patch that inserts, moves or removes something may then do so twice, or fail"
  reason: Kubernetes gives `reinvocationPolicy` the same meaning in a MutatingAdmissionPolicy
  advice: Remove `reinvocationPolicy`, or make the policy check first whether the object still needs the patch
  directions: [admits-more, denies-more, other-object]
  level: attention
  policy: >-
    rule.family == 'cel' && rule.type == 'mutate' && rule.spec.?reinvocationPolicy.orValue('') == 'IfNeeded' &&
    rule.writes.exists(w, w.op in ['remove', 'move'] || w.op == 'add' && w.byPosition)
  request: matched && !said.contains('Unable to remove')
- id: reinvoked-mutations
  about: "A MutatingPolicy with `reinvocationPolicy: IfNeeded`"
  peer: Kyverno ignores `reinvocationPolicy`. Version 1.19 runs the policy once, and 1.20 runs it again whenever the API server calls its webhook a second time
  what: "If a MutatingPolicy has `reinvocationPolicy: IfNeeded`, Portcullis runs it a second time when another policy or webhook has changed the object after it"
  reason: A second run is what `IfNeeded` asks for
  advice: Remove `reinvocationPolicy` to run the policy once
  directions: [admits-more, denies-more, other-object]
  policy: rule.family == 'cel' && rule.type == 'mutate' && rule.spec.?reinvocationPolicy.orValue('') == 'IfNeeded'
  request: matched && rules.exists(r, r.writes.exists(w, rule.reads.exists(x, x.path == w.path || x.whole && w.path.startsWith(x.path + '/'))))
- id: duplicate-items
  about: An ApplyConfiguration with two items of one name
  peer: Kyverno usually reports an error too. In some cases version 1.19 writes an invalid object, which the API server rejects
  what: If an ApplyConfiguration has two list items with the same name, Portcullis reports an error in the policy
  reason: Both deny the request, but the error names the cause
  advice: Remove one of the items
  directions: [other-message]
  policy: rule.family == 'cel' && rule.writes.exists(w, w.op == 'merge' && (size(w.items) != 0 || w.path.endsWith('/name')))
  request: matched && m.kyverno.outcome == 'invalid' && m.ours.?message.orValue('').contains('duplicate')
- id: merges-into-subresources
  about: An ApplyConfiguration for a subresource with its own kind, such as `scale`
  peer: In Kyverno the mutation fails, because Kyverno has no schema for that kind
  what: Portcullis can apply an `ApplyConfiguration` to a subresource that has a kind of its own, such as the Scale object of `deployments/scale`
  reason: Kubernetes' own MutatingAdmissionPolicy can mutate such a subresource too
  directions: [admits-more, other-object, other-message, kyverno-fails]
  policy: >-
    rule.family == 'cel' && rule.writes.exists(w, w.op == 'merge') && rule.resources.exists(r, r.matches('/(scale|eviction|binding|[*])$'))
  request: >-
    matched && m.request.?subresource.orValue('') in ['scale', 'eviction', 'binding'] && (rule.failurePolicy == 'Ignore' || said.contains('no corresponding type'))
- id: scalars-in-merged-lists
  about: A variable gives strings or numbers as the items of a merged list, such as `env`
  peer: Kyverno drops such items if the object already has the list
  what: If a variable gives strings or numbers where a list such as `env` needs objects, Portcullis writes them into the list, and the API server then rejects the object
  reason: If those items were dropped, the patch would silently do nothing
  advice: "Make the variable give objects, such as `{name: A, value: b}`"
  directions: [denies-more]
  policy: >-
    rule.fields.exists(f, f.variables && !f.item && f.path.contains('patchStrategicMerge/') &&
    f.key in ['containers', 'initContainers', 'env', 'volumes', 'volumeMounts', 'ports', 'imagePullSecrets'])
  request: matched && said.contains('cannot unmarshal')
- id: patches-that-are-none
  about: A variable makes `patchesJson6902` something other than a string
  peer: Kyverno's error says "empty mutate rule"
  what: If a variable makes `patchesJson6902` something other than a string, Portcullis's error names the type of that value
  reason: An error should name its cause
  directions: [other-message]
  recorded:
    - id: golden-patches-that-are-none
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.patchesJson6902: "*{{*", expect.results.*.message: "*empty mutate rule*"}
      answer: "patchesJson6902 must resolve to a string, got "
- id: anchored-items-of-custom-kinds
  about: An item with anchors in a list of a custom kind
  peer: Kyverno replaces the list, so the items lose their other fields, such as `image`
  what: If a patch for a custom kind selects list items with an anchor such as `(name)`, Portcullis changes those items and keeps their other fields
  reason: A patch should not remove fields that it does not mention
  directions: [other-object, kyverno-fails]
  policy: >-
    rule.fields.exists(f, f.item && f.path.contains('patchStrategicMerge/') && type(f.value) == map && '(name)' in f.value) &&
    rule.kinds.exists(k, !k.matches('(^|/)(Pod|Deployment|StatefulSet|DaemonSet|ReplicaSet|Job|CronJob|Service|ServiceAccount)($|/)'))
  request: >-
    matched && m.request.object.apiVersion.contains('.') && !m.request.object.apiVersion.contains('k8s.io/') &&
    changed.all(p, rule.fields.exists(f, f.item && p.contains('/' + f.key + '/')))
- id: quota-status
  about: A namespaced policy that mutates the status of a ResourceQuota
  peer: Kyverno applies the mutation
  what: In a cluster, Portcullis never lets a namespaced policy mutate the status of a ResourceQuota
  reason: Kubernetes enforces that status, so a tenant could raise its own quota
  advice: Move the rule into a cluster-wide policy
  directions: [other-object]
  policy: rule.type == 'mutate' && rule.ns != '' && rule.resources.exists(r, r.startsWith('resourcequotas/'))
- id: idle-updates-of-the-collector
  about: An update by the garbage collector that changes nothing
  peer: Kyverno mutates the object
  what: If Kubernetes' garbage collector sends an update that changes nothing, Portcullis does not mutate the object
  reason: It counts as an update of the owner references, which [no policy sees](reference/housekeeping.md#never-denied)
  directions: [other-object]
  undetected: Policy files do not show who sends a request
  request: matched && m.request.operation == 'UPDATE' && m.request.?user.orValue('').endsWith(':kube-system:generic-garbage-collector')
- id: unchanged-pod-specs
  about: An update that leaves a Pod's spec alone
  peer: Kyverno mutates the spec, so Kubernetes rejects the update or restarts a container
  what: If an update leaves a Pod's spec alone, such as a new label, Portcullis [does not mutate that spec](autogen.md#pods-that-are-older-than-a-policy), unless the Pod has a scheduling gate
  reason: You must be able to label a Pod that is older than the policy
  advice: If a rule derives `activeDeadlineSeconds` or a toleration from later edits of a Pod's metadata, use a mutate-existing rule
  directions: [admits-more, other-object, other-message]
  policy: >-
    rule.type == 'mutate' && rule.family != 'native' && rule.resources.exists(r, r in ['pods', '*']) &&
    (size(rule.operations) == 0 || 'UPDATE' in rule.operations || '*' in rule.operations) &&
    rule.writes.exists(w, w.path.startsWith('object/spec') || w.path.startsWith('object/*') || w.path == 'object')
  request: >-
    m.request.operation == 'UPDATE' && m.request.object.kind == 'Pod' && has(m.request.oldObject) &&
    m.request.object.?spec == m.request.oldObject.?spec
- id: replicasets-keep-templates
  about: A mutation of the template of a Deployment's ReplicaSet
  peer: Kyverno changes the template, so the Deployment creates ReplicaSets without end, unless its `resourceFilters` exempt ReplicaSets, which they do by default in its chart
  what: Portcullis does not change the Pod template of a ReplicaSet that the Deployment controller sends
  reason: A Deployment recognises its ReplicaSet by that template
  advice: Match Pods or Deployments instead
  directions: [other-object]
  policy: >-
    rule.type == 'mutate' && rule.family != 'native' && rule.kinds.exists(k, k.matches('(^|/)(ReplicaSet|replicasets|\\*)$')) &&
    rule.writes.exists(w, w.path.startsWith('object/spec/template'))
  request: >-
    m.request.object.kind == 'ReplicaSet' && m.request.?userInfo.?username.orValue('') in
    ['system:serviceaccount:kube-system:deployment-controller', 'system:kube-controller-manager']
- id: jobs-keep-templates
  about: An update that leaves a Job's template alone
  peer: Kyverno 1.19 and 1.20 mutate the template, so Kubernetes rejects the update
  what: If an update leaves a Job's Pod template alone, such as a new label, Portcullis [does not mutate that template](autogen.md#jobs-that-are-older-than-a-policy). A suspended Job that has not started still gets the changes that Kubernetes allows, such as a node selector
  reason: You must be able to label, suspend and resume a Job that is older than the policy
  directions: [admits-more, other-object, other-message]
  policy: >-
    rule.type == 'mutate' && rule.family != 'native' && rule.kinds.exists(k, k.matches('(^|/)(Job|jobs|\\*)$')) &&
    (size(rule.operations) == 0 || 'UPDATE' in rule.operations || '*' in rule.operations) &&
    rule.writes.exists(w, w.path.startsWith('object/spec/template') || w.path in ['object/spec/*', 'object/*'])
  request: >-
    m.request.operation == 'UPDATE' && m.request.object.kind == 'Job' && has(m.request.oldObject) &&
    m.request.object.?spec.?template == m.request.oldObject.?spec.?template
- id: namespaces-of-targets
  about: "`namespaceObject` for the targets of a MutatingPolicy"
  what: When a MutatingPolicy changes an existing object, `namespaceObject` in Portcullis is the Namespace of that target. If that Namespace cannot be read, an expression that needs it fails, and the target stays unchanged
  peer: In Kyverno 1.19.2 and 1.20.0 it is null. Kyverno has corrected that for 1.19.3 and 1.20.1
  reason: A condition that spares the objects of a frozen Namespace must see that Namespace
  advice: Run `portcullis scan --plan` to see which targets will change
  directions: [other-object]
  level: attention
  policy: >-
    rule.family == 'cel' && rule.reads.exists(r, r.path.startsWith('namespaceObject') && (rule.type == 'exception' ?
    related.exists(p, p.family == 'cel' && p.spec.?targetMatchConstraints.hasValue()) :
    rule.spec.?targetMatchConstraints.hasValue() && r.at.matches('^(targetMatchConditions|mutations|variables|auditAnnotations)(/|$)')))
- id: request-object-of-mutations
  about: "`request.object` in a MutatingPolicy"
  what: In a MutatingPolicy, `request.object` in Portcullis has the changes of the policies that have run before it. It does not have the policy's own changes
  peer: Kyverno 1.19 and 1.20 show the object as it was before the first MutatingPolicy
  reason: A policy that hardens each container must also see the one that an earlier policy has injected
  advice: If a policy needs a value that an earlier one replaces, merge the two policies
  directions: [other-object]
  policy: >-
    rule.family == 'cel' && rule.type == 'mutate' &&
    rule.fields.exists(f, f.key == 'expression' && type(f.value) == string && f.value.matches('\\brequest\\s*(\\.\\??\\s*|\\[\\??.)object\\b'))
  request: matched && m.direction == 'other-object'
- id: excluded-names
  about: "`resourceNames` in the `excludeResourceRules` of a MutatingPolicy"
  what: If a MutatingPolicy excludes the name `api`, Portcullis skips the object `api`, and a new Pod whose `generateName` is `api-` or `api-<pod-template-hash>-`. It mutates the Pods of `api-admin`, of a CronJob `api` and of an indexed Job `api`
  peer: Kyverno 1.19 and 1.20 skip each new object whose `generateName` starts with `api`
  reason: Whoever excludes one workload does not mean all others whose names start alike
  advice: "To exclude a prefix, use a match condition such as `!object.metadata.?generateName.orValue('').startsWith('api-')`"
  directions: [other-object]
  level: attention
  policy: rule.family == 'cel' && rule.type == 'mutate' && rule.fields.exists(f, f.path == 'matchConstraints/excludeResourceRules/resourceNames')
  request: matched && m.request.object.metadata.?name.orValue('') == ''

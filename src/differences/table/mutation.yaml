- id: init-container-order
  about: A merge that changes some init containers
  what: patched init containers keep their order; Kyverno moves them to the front
  reason: They run in the order of their list
  directions: [admits-more, other-object]
  level: attention
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.item && f.path.matches('patchStrategicMerge/.*initContainers$') && type(f.value) == map &&
    (!f.path.contains('foreach/') ? f.value.exists(k, k.startsWith('(') && !(f.value[k] in ['*', '?*'])) :
    f.value.exists(k, k in ['name', '(name)'] || k.startsWith('(') && !(f.value[k] in ['*', '?*'])) && rule.fields.exists(g,
    g.path.endsWith('foreach/preconditions') || g.path.endsWith('foreach/order') && g.value == 'Ascending' ||
    rule.reads.exists(r, r.at.endsWith('foreach/list') && r.path.contains('/initContainers/')) ||
    g.path.startsWith(f.path + '/') && (g.path == f.path + '/name' ? !g.variables : g.anchor != ''))))
  request: >-
    matched && (reordered || m.request.operation == 'UPDATE' && m.request.object.kind in ['Pod', 'Job'] && m.kyverno.outcome == 'invalid' ||
    rules.exists(r, r.writes.exists(w, w.byPosition)))
  recorded:
    - id: golden-changed-items-keep-their-place
      kind: [kyverno-golden, kyverno-admission]
      data: kyverno-golden
      when: {policies.**.patchStrategicMerge: "*[{*"}
      answer: "in another order: "
- id: list-order
  about: A merge that changes an item of another list, such as `containers` or `env`
  what: patched items of these lists keep their position, and new ones come first; Kyverno moves patched items to the front
  reason: The first container is the default one, and `$(NAME)` in `env` needs an earlier entry
  directions: [admits-more, other-object]
  policy: >-
    rule.fields.filter(f, rule.family == 'classic' && f.item && f.path.contains('patchStrategicMerge/') && type(f.value) == map &&
    f.key in ['containers', 'initContainers', 'env', 'volumes', 'volumeMounts', 'ports', 'imagePullSecrets', 'hostAliases', 'topologySpreadConstraints'] &&
    !(f.value.?name.orValue(f.value[?'(name)'].orValue('')) in ['*', '?*'] && !f.value.exists(k, k.startsWith('(') && k != '(name)') &&
    !rule.fields.exists(g, g.anchor in ['(', '<'] && g.path.startsWith(f.path + '/') && g.path != f.path + '/name'))).map(f, f.key)
  request: >-
    matched && (reordered || m.request.operation == 'UPDATE' && m.request.object.kind in ['Pod', 'Job'] && m.kyverno.outcome == 'invalid' ||
    rules.exists(r, r.writes.exists(w, w.byPosition)))
- id: anchored-items
  about: Several anchored items in one list
  what: all anchored items of a list are patched; Kyverno loses all but the last
  reason: Kyverno drops containers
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
  about: An anchored item in a list within an anchored item, such as `env` in `containers`
  what: it is resolved for each outer item; Kyverno resolves it for the first and reuses that
  reason: Each container has its own entries
  directions: [admits-more, denies-more, other-object, other-message]
  policy: >-
    rule.fields.exists(f, f.item && f.path.contains('patchStrategicMerge/') && rule.fields.exists(g, g.item && g.path.startsWith(f.path + '/') &&
    type(g.value) == map && g.value.exists(k, k.startsWith('('))))
  request: >-
    matched && (m.direction == 'other-object' ? changed.exists(p, rule.fields.exists(f, f.item && p.contains('/' + f.key))) :
    !('denied' in [m.kyverno.outcome, m.ours.outcome]) || size(rules) > 1 || said.contains('failed to patch'))
- id: named-anchored-item
  about: An item with a plain `name` and an anchor
  what: the name limits the item to that name, or to the names that its wildcards match; Kyverno patches every item
  reason: The author named one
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
  about: "`+( )` in a list item that stands for many"
  what: "`+( )` in a list is resolved for each item; Kyverno resolves it for the first and reuses that"
  reason: Kyverno overwrites or leaves out fields of the others
  directions: [admits-more, denies-more, other-object, other-message]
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
  about: An anchored item in a list without a merge key
  what: the items of a list without a merge key that no anchor selects are kept; Kyverno drops them
  reason: The patch does not mention them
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
  about: An anchored item in `ports`
  what: the ports that it selects are patched; Kyverno empties or corrupts the list
  reason: Kyverno selects items by name, and merges ports by number
  directions: [admits-more, denies-more, other-object, other-message]
  level: attention
  policy: >-
    rule.fields.exists(f, f.item && f.key == 'ports' && f.path.contains('patchStrategicMerge/') && type(f.value) == map &&
    f.value.exists(k, k.matches('^[+]?[(]')))
  request: >-
    matched && (m.direction == 'other-object' ? changed.exists(p, rule.fields.exists(f, f.item && p.contains('/' + f.key))) :
    !('denied' in [m.kyverno.outcome, m.ours.outcome]) || size(rules) > 1 || said.contains('failed to patch'))
- id: ports-without-protocol
  about: A patch for a port without `protocol`
  what: it changes the port of that number; in Kyverno it changes nothing
  advice: Check that the patch should take effect, because it can redirect traffic
  reason: TCP is the default
  directions: [admits-more, denies-more, other-object]
  level: attention
  policy: >-
    rule.fields.exists(f, f.item && f.key == 'ports' && f.path.contains('patchStrategicMerge/') && type(f.value) == map &&
    (has(f.value.port) || has(f.value.containerPort)) && !has(f.value.protocol) && size(f.value) > 1)
  request: matched && (m.direction != 'other-object' || changed.all(p, p.contains('/ports')))
- id: repeated-items
  about: A merge meets an object that has an `env` name or a port twice
  what: both items stay; Kyverno keeps only the last, whatever the patch is about
  reason: The patch does not mention them
  directions: [denies-more, other-object]
  policy: rule.family == 'classic' && rule.writes.exists(w, w.op == 'merge') && rule.resources.exists(r, !(r in ['configmaps', 'secrets', 'namespaces']))
  request: >-
    matched && (m.ours.outcome == 'invalid' ? m.request.object.kind == 'Service' && m.ours.message.contains('Duplicate value') :
    (m.direction == 'denies-more' || changed.all(p, p.contains('/env'))) && m.request.object.?spec.?containers.orValue([]).exists(c,
    c.?env.orValue([]).exists(e, size(c.env.filter(other, other.name == e.name)) > 1)))
- id: empty-maps
  about: An empty map in a merge
  what: "the empty maps of its patch, such as `emptyDir: {}`, are kept; Kyverno drops them"
  reason: The API server rejects a volume without a type
  directions: [admits-more, other-object]
  level: attention
  policy: rule.family == 'classic' && rule.writes.exists(w, w.op == 'merge' && w.value == '{}' && w.path != 'object')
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
- id: conditions-write-nothing
  about: A conditional anchor on a map or list
  what: a conditional anchor on a map or list is only tested; Kyverno writes it into the object
  reason: It is a condition
  directions: [admits-more, denies-more, other-object, other-message]
  level: attention
  policy: rule.fields.exists(f, f.anchor == '(' && f.path.contains('patchStrategicMerge/') && type(f.value) in [map, list])
  request: matched
  recorded:
    - id: golden-conditions-write-nothing
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.patchStrategicMerge: ['{"(*)":{*', '{"<(*)":{*']}
      answer: "object default/"
- id: failed-mutations
  about: A classic mutation that fails under `Ignore`, or in a report
  what: only that rule is skipped; Kyverno drops the policy's changes, and later rules see an empty object
  reason: Other rules are not at fault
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
  what: it runs a second time, so it may remove or insert twice, or fail after another webhook; Kyverno ignores the field
  advice: Remove `reinvocationPolicy`, or test whether the patch is needed
  reason: As for a MutatingAdmissionPolicy, which Kyverno can generate from it
  directions: [admits-more, denies-more, other-object]
  level: attention
  policy: >-
    rule.family == 'cel' && rule.type == 'mutate' && rule.spec.?reinvocationPolicy.orValue('') == 'IfNeeded' &&
    rule.writes.exists(w, w.op in ['remove', 'move'] || w.op == 'add' && w.byPosition)
  request: matched && !said.contains('Unable to remove')
- id: reinvoked-mutations
  about: "A MutatingPolicy with `reinvocationPolicy: IfNeeded`"
  what: it runs again once the object has changed; Kyverno ignores the field
  reason: The field asks for that
  directions: [admits-more, denies-more, other-object]
  policy: rule.family == 'cel' && rule.type == 'mutate' && rule.spec.?reinvocationPolicy.orValue('') == 'IfNeeded'
  request: matched && rules.exists(r, r.writes.exists(w, rule.reads.exists(x, x.path == w.path || x.whole && w.path.startsWith(x.path + '/'))))
- id: duplicate-items
  about: An ApplyConfiguration with two items of one name
  what: it is an error of the policy; Kyverno writes an invalid object
  reason: Both deny, but the error names the cause
  directions: [other-message]
  policy: rule.family == 'cel' && rule.writes.exists(w, w.op == 'merge' && (size(w.items) != 0 || w.path.endsWith('/name')))
  request: matched && m.kyverno.outcome == 'invalid' && m.ours.?message.orValue('').contains('duplicate')
- id: merges-into-subresources
  about: An ApplyConfiguration for a subresource with its own kind, such as `scale`
  what: it is applied; Kyverno knows no schema for it, and fails
  reason: As for a MutatingAdmissionPolicy
  directions: [admits-more, other-object, other-message]
  policy: >-
    rule.family == 'cel' && rule.writes.exists(w, w.op == 'merge') && rule.resources.exists(r, r.matches('/(scale|eviction|binding|[*])$'))
  request: >-
    matched && m.request.?subresource.orValue('') in ['scale', 'eviction', 'binding'] && (rule.failurePolicy == 'Ignore' || said.contains('no corresponding type'))
- id: scalars-in-merged-lists
  about: A variable gives strings or numbers as the items of a merged list, such as `env`
  what: they are written, and the API server rejects the object; Kyverno drops them if the object has that list
  reason: The patch would silently do nothing
  directions: [denies-more]
  policy: >-
    rule.fields.exists(f, f.variables && !f.item && f.path.contains('patchStrategicMerge/') &&
    f.key in ['containers', 'initContainers', 'env', 'volumes', 'volumeMounts', 'ports', 'imagePullSecrets'])
  request: matched && said.contains('cannot unmarshal')
- id: patches-that-are-none
  about: "`patchesJson6902` that is not a string"
  what: the error names the type; Kyverno's says "empty mutate rule"
  reason: It should name the cause
  directions: [other-message]
  recorded:
    - id: golden-patches-that-are-none
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.patchesJson6902: "*{{*", expect.results.*.message: "*empty mutate rule*"}
      answer: "patchesJson6902 must resolve to a string, got "

- id: list-order
  about: A `patchStrategicMerge` that changes some items of a list, such as `containers`, `initContainers` or `env`, without stating an order
  peer: Kyverno moves the changed items to the front
  what: Portcullis leaves the items that a patch changes in their place, and puts new ones first
  reason: Init containers run in the order of their list, the first container is the default one, and `$(NAME)` in `env` needs an earlier entry
  advice: To set an order, list two or more items by name, or one item with nothing but its name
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
  peer: Kyverno skips that item, and also drops the items that the object already had in the list
  what: Portcullis skips a list item whose key is null, and keeps the object's own items
  reason: The patch does not mention them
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
  peer: Kyverno applies only the last one, and can drop containers
  what: Portcullis applies all items with anchors in a list
  reason: Each of them is part of the patch
  advice: Check that the other items should take effect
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
  peer: Kyverno resolves the anchors for the first outer item, and reuses the result for the others
  what: Portcullis resolves the inner anchors for each outer item
  reason: Each container has its own entries
  directions: [admits-more, denies-more, other-object, other-message]
  policy: >-
    rule.fields.exists(f, f.item && f.path.contains('patchStrategicMerge/') && rule.fields.exists(g, g.item && g.path.startsWith(f.path + '/') &&
    type(g.value) == map && g.value.exists(k, k.startsWith('('))))
  request: >-
    matched && (m.direction == 'other-object' ? changed.exists(p, rule.fields.exists(f, f.item && p.contains('/' + f.key))) :
    !('denied' in [m.kyverno.outcome, m.ours.outcome]) || size(rules) > 1 || said.contains('failed to patch'))
- id: named-anchored-item
  about: A list item in a patch that has both a plain `name` and an anchor
  peer: Kyverno ignores the name, and patches every item
  what: Portcullis patches only the item with that name, or the items that its wildcards match
  reason: The author named one item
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
  peer: Kyverno decides by the first item, and so overwrites or leaves out the field in the others
  what: Portcullis decides for each list item whether `+( )` adds its field
  reason: Each item has its own fields
  advice: Check the result for a Pod in which only some containers have the field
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
  about: An item with anchors in a list that has no merge key, such as `tolerations`
  peer: Kyverno drops the items that no anchor selects
  what: In a list without a merge key, Portcullis patches the selected items and keeps the others
  reason: The patch does not mention them
  advice: Check that the other items should stay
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
  peer: Kyverno empties or corrupts the list
  what: Portcullis patches the ports that the item selects
  reason: Kyverno selects items by name, but merges ports by number
  advice: Check that the patch should take effect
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
  what: Portcullis changes the port with that number
  reason: TCP is the default protocol
  advice: Check that the patch should take effect, because it can redirect traffic
  directions: [admits-more, denies-more, other-object]
  level: attention
  policy: >-
    rule.fields.exists(f, f.item && f.key == 'ports' && f.path.contains('patchStrategicMerge/') && type(f.value) == map &&
    (has(f.value.port) || has(f.value.containerPort)) && !has(f.value.protocol) && size(f.value) > 1)
  request: matched && (m.direction != 'other-object' || changed.all(p, p.contains('/ports')))
- id: repeated-items
  about: A `patchStrategicMerge` meets an object that lists an `env` name or a port twice
  peer: Kyverno keeps only the last of the two, whatever the patch is about
  what: Portcullis keeps both items
  reason: The patch does not mention them
  directions: [denies-more, other-object, kyverno-fails]
  policy: rule.family == 'classic' && rule.writes.exists(w, w.op == 'merge') && rule.resources.exists(r, !(r in ['configmaps', 'secrets', 'namespaces']))
  request: >-
    matched && (m.ours.outcome == 'invalid' ? m.request.object.kind == 'Service' && m.ours.message.contains('Duplicate value') :
    (m.direction == 'denies-more' || changed.all(p, p.contains('/env'))) && m.request.object.?spec.?containers.orValue([]).exists(c,
    c.?env.orValue([]).exists(e, size(c.env.filter(other, other.name == e.name)) > 1)))
- id: empty-maps
  about: "An empty map that changes nothing, such as `emptyDir: {}` or `resources: {}`, in a `patchStrategicMerge`"
  peer: Kyverno drops the empty map
  what: "Portcullis writes an empty map of a patch, such as `emptyDir: {}`, into the object"
  reason: A patch should write what it says. For `emptyDir` the stored Pod is the same anyway, because the API server adds `emptyDir` to a volume that has no type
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
  about: "Any other empty map in a `patchStrategicMerge`, such as `podSelector: {}`"
  peer: Kyverno drops the empty map
  what: Portcullis writes the empty maps of the patch into the object
  reason: "An empty map can mean something: an empty selector matches everything"
  advice: Check that the empty map should take effect, or remove it
  directions: [admits-more, denies-more, other-object]
  level: attention
  policy: >-
    rule.family == 'classic' && rule.writes.exists(w, w.op == 'merge' && w.value == '{}' && w.path != 'object' &&
    !w.path.matches('/(emptyDir|resources|limits|requests|securityContext|labels|annotations|nodeSelector|data)$'))
  request: matched
- id: conditions-write-nothing
  about: A conditional anchor whose value is a map or list, in a patch
  peer: Kyverno writes the value into the object
  what: Portcullis only tests a conditional anchor, and writes nothing for it
  reason: It is a condition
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
  about: "A classic mutation has an error under `failurePolicy: Ignore`, or in a report"
  peer: Kyverno drops all changes of the policy, and later rules see an empty object
  what: Portcullis skips only the rule that has the error
  reason: The other rules are not at fault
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
  peer: Kyverno ignores the field, and runs the policy once
  what: Portcullis runs the policy a second time, so it may remove or insert twice, or fail after another webhook
  reason: A MutatingAdmissionPolicy that Kyverno generates from the policy does the same
  advice: Remove `reinvocationPolicy`, or make the policy test whether the patch is needed
  directions: [admits-more, denies-more, other-object]
  level: attention
  policy: >-
    rule.family == 'cel' && rule.type == 'mutate' && rule.spec.?reinvocationPolicy.orValue('') == 'IfNeeded' &&
    rule.writes.exists(w, w.op in ['remove', 'move'] || w.op == 'add' && w.byPosition)
  request: matched && !said.contains('Unable to remove')
- id: reinvoked-mutations
  about: "A MutatingPolicy with `reinvocationPolicy: IfNeeded`"
  peer: Kyverno ignores the field, and runs the policy once
  what: Portcullis runs the policy again if the object has changed
  reason: That is what the field asks for
  advice: Remove `reinvocationPolicy` to run the policy once
  directions: [admits-more, denies-more, other-object]
  policy: rule.family == 'cel' && rule.type == 'mutate' && rule.spec.?reinvocationPolicy.orValue('') == 'IfNeeded'
  request: matched && rules.exists(r, r.writes.exists(w, rule.reads.exists(x, x.path == w.path || x.whole && w.path.startsWith(x.path + '/'))))
- id: duplicate-items
  about: An ApplyConfiguration with two items of one name
  peer: Kyverno writes an invalid object, which the API server rejects
  what: Portcullis reports an error of the policy
  reason: Both deny the request, but the error names the cause
  advice: Remove one of the items
  directions: [other-message]
  policy: rule.family == 'cel' && rule.writes.exists(w, w.op == 'merge' && (size(w.items) != 0 || w.path.endsWith('/name')))
  request: matched && m.kyverno.outcome == 'invalid' && m.ours.?message.orValue('').contains('duplicate')
- id: merges-into-subresources
  about: An ApplyConfiguration for a subresource with its own kind, such as `scale`
  peer: Kyverno knows no schema for the subresource, and fails
  what: Portcullis applies the configuration
  reason: A MutatingAdmissionPolicy does the same
  directions: [admits-more, other-object, other-message, kyverno-fails]
  policy: >-
    rule.family == 'cel' && rule.writes.exists(w, w.op == 'merge') && rule.resources.exists(r, r.matches('/(scale|eviction|binding|[*])$'))
  request: >-
    matched && m.request.?subresource.orValue('') in ['scale', 'eviction', 'binding'] && (rule.failurePolicy == 'Ignore' || said.contains('no corresponding type'))
- id: scalars-in-merged-lists
  about: A variable gives strings or numbers as the items of a merged list, such as `env`
  peer: Kyverno drops such items if the object already has the list
  what: Portcullis writes strings or numbers that a variable gives as list items, and the API server then rejects the object
  reason: Otherwise the patch would silently do nothing
  advice: "Make the variable give objects, such as `{name: A, value: b}`"
  directions: [denies-more]
  policy: >-
    rule.fields.exists(f, f.variables && !f.item && f.path.contains('patchStrategicMerge/') &&
    f.key in ['containers', 'initContainers', 'env', 'volumes', 'volumeMounts', 'ports', 'imagePullSecrets'])
  request: matched && said.contains('cannot unmarshal')
- id: patches-that-are-none
  about: A variable makes `patchesJson6902` something other than a string
  peer: Kyverno's error says "empty mutate rule"
  what: Portcullis's error names the type of the value
  reason: An error should name its cause
  directions: [other-message]
  recorded:
    - id: golden-patches-that-are-none
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.patchesJson6902: "*{{*", expect.results.*.message: "*empty mutate rule*"}
      answer: "patchesJson6902 must resolve to a string, got "

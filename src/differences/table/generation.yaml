- id: built-in-objects
  about: Generating the ServiceAccount `default` or the ConfigMap `kube-root-ca.crt`
  what: Kubernetes creates this object first in each new Namespace. Kyverno overwrites it, and Portcullis leaves it unchanged with an error
  advice: Use a mutate rule instead
  reason: An object that the rule did not make is never overwritten
  directions: [other-object]
  level: attention
  policy: >-
    rule.fields.exists(f, f.path in ['generate', 'generate/foreach'] && type(f.value) == map &&
    [f.value.?kind.orValue(''), f.value.?name.orValue('')] in [['ServiceAccount', 'default'], ['ConfigMap', 'kube-root-ca.crt']])
- id: foreign-objects
  about: A synchronized classic rule meets somebody's object with the name that it generates
  what: the rule fails, and the error says how to hand the object over; Kyverno overwrites it
  reason: An object that the rule did not make is never overwritten
  directions: [other-object]
  policy: rule.family == 'classic' && rule.generation.synchronize
  request: >-
    m.?change.orValue('') == 'not updated' && m.request.role in ['trigger', 'policy', 'restart'] &&
    m.steps.exists(s, s.role == 'target' && s.operation == 'WRITE' && s.object.metadata.name == m.name)
- id: missing-sources
  about: "`generate` with a missing source or variable"
  what: it is an error; Kyverno's CLI passes and prints an empty object
  reason: Nothing was generated
  directions: [other-message]
  recorded:
    - id: golden-missing-sources
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.generate: "*", expect.results.*.result: pass}
      answer: ["error (source resource ", "error (variable substitution failed: ", "error (failed to evaluate list "]
    - id: golden-missing-sources-of-suites
      kind: kyverno-golden
      data: kyverno-golden/kyverno-cli
      when: {documents.**.generate.clone: "*"}
      answer: "error (source resource "
- id: failing-preconditions
  about: A precondition of a generate or mutate-existing rule reads a label or annotation without a default
  what: each object that lacks the label or annotation of its precondition is a failed trigger, with an alert; Kyverno drops such a trigger
  advice: Add `|| ''` to the variable, or use a selector
  reason: An error should be seen
  directions: [other-message]
  level: attention
  policy: >-
    rule.type in ['generate', 'mutateExisting'] && rule.fields.exists(f, f.path.startsWith('preconditions/') && f.requires.exists(p,
    p.matches('^request/object/metadata/(labels|annotations)/') && !p.endsWith('/kubernetes.io~1metadata.name') &&
    !rule.reads.exists(r, r.at.startsWith('match') && 'request/' + r.path == p)))
- id: kept-with-trigger
  about: A synchronized rule that matches only some deletions or updates of its trigger
  what: when a trigger is deleted or stops matching, it depends on the request whether Kyverno deletes the generated objects. Portcullis [keeps them](controllers.md#rules-that-keep-their-objects) in that case
  reason: A watch does not show the request
  directions: [other-object]
  level: attention
  policy: rule.generation.synchronize && rule.generation.deletesSometimes && rule.kind != 'NamespacedGeneratingPolicy' && !('DELETE' in rule.operations)
  request: rule.family == 'classic' && m.?change.orValue('') == 'kept' && m.request.role == 'trigger'
- id: stops-matching
  about: A synchronized object is no longer generated, for a cause that Kyverno does not act on
  what: it is deleted after the [grace period](controllers.md#when-generated-objects-are-deleted); Kyverno leaves it. With `--kyverno-compat` it is [held](holds.md)
  reason: The state of the cluster decides
  directions: [other-object]
- id: objects-follow
  about: A synchronized object whose rule, source or content changes in a way that Kyverno misses
  what: >-
    it is updated. Kyverno leaves it out of date if its classic rule names `operations` or has got another source,
    or if its GeneratingPolicy has lost track of it
  reason: A synchronized object should follow its rule
  directions: [other-object]
  policy: >-
    rule.generation.synchronize && (rule.family == 'cel' || rule.fields.exists(f, f.path.matches('^(match|exclude)/.*operations$') && f.item ||
    f.key in ['clone', 'cloneList'] && f.value != {}))
  request: >-
    m.?change.orValue('') == 'overwritten' && m.request.operation != 'DELETE' && (rule.family == 'cel'
    ? m.steps.exists(s, s.role == 'restart' || s.role in ['downstream', 'target', 'trigger'] && s.operation == 'DELETE')
    : rule.fields.exists(f, f.path.matches('^(match|exclude)/.*operations$') && f.item) ? m.request.role in ['policy', 'source', 'other', 'trigger', 'restart']
    : m.steps.filter(s, s.role == 'policy').size() > 1)
- id: holds-stay
  about: With `--kyverno-compat`, an edited object of a classic rule that names `operations`
  what: it stays [held](holds.md) when its trigger is updated; Kyverno overwrites it then
  reason: An unrelated update should not undo an edit that has stood for a long time
  directions: [other-object]
  policy: >-
    rule.family == 'classic' && rule.generation.synchronize && rule.fields.exists(f, f.path.matches('^(match|exclude)/.*operations$') && f.item)
  request: >-
    m.?change.orValue('') == 'not updated' && m.request.role == 'trigger' && m.request.operation == 'WRITE' &&
    m.steps.exists(s, s.role in ['downstream', 'target'] && s.operation == 'WRITE')
- id: unseen-deletions
  about: Kyverno's configuration excludes users other than the kubelets
  what: >-
    their changes generate objects too. With `--kyverno-compat`, deletions and new random values are [held](holds.md), whoever has caused them
  advice: Move the exclusions into your policies before the cut-over
  reason: A watch does not show the requester
  directions: [other-object]
  level: attention
  code: setting
- id: late-sources
  about: A source that appears after its trigger
  what: it is cloned; Kyverno has given the trigger up by then
  reason: The order of a deployment should not matter
  directions: [other-object]
  policy: >-
    rule.type == 'generate' && (rule.family == 'cel' ? rule.lookups.size() > 0 : rule.fields.exists(f, f.key in ['clone', 'cloneList'] && f.value != {}))
  # It is cloned at the next retry, which can be some steps later.
  request: >-
    m.?change.orValue('') == 'created' && (m.request.role == 'source' && m.request.operation == 'WRITE' ||
    m.steps.exists(at, step, step.role == 'source' && step.operation == 'WRITE' && at >= size(m.steps) - 4 &&
    m.steps.slice(0, at).exists(s, s.role == 'trigger') && m.steps.slice(0, at).filter(s, s.role == 'source')
    .reverse()[?0].?operation.orValue('DELETE') == 'DELETE'))
- id: created-without-request
  about: A classic generate rule with `operations`
  what: missing objects are restored, and `generateExisting` works; in Kyverno only a request with such an operation triggers the rule
  reason: The rule asks for these objects
  directions: [other-object]
  policy: >-
    rule.type == 'generate' && rule.family == 'classic' && rule.operations.exists(o, o in ['CREATE', 'UPDATE']) &&
    (rule.generation.synchronize || rule.generation.existing)
  request: >-
    m.?change.orValue('') == 'created' && (m.request.role != 'trigger' || !('UPDATE' in rule.operations) && m.request.operation == 'WRITE')
- id: created-after-edits
  about: An edit of a synchronized rule, or the end of an exception, leaves a trigger without its objects
  what: it gets them at once; in Kyverno it can wait for its next update
  reason: The rule asks for these objects
  directions: [other-object]
  policy: rule.generation.synchronize
  # Only if a trigger was written after the first version of the policy.
  request: >-
    m.?change.orValue('') == 'created' && (m.request.role == 'exception' || m.request.role == 'policy' && m.request.operation == 'WRITE') &&
    (rule.generation.existing || m.steps.exists(at, s, s.role == 'trigger' && s.operation == 'WRITE' && m.steps.slice(0, at).exists(p, p.role == 'policy')))
- id: existing-triggers-at-once
  about: "A GeneratingPolicy with `objectSelector: {}`"
  what: >-
    `generateExisting` works, where Kyverno finds no triggers. Kyverno also forgets the generated objects when it restarts,
    so with `--kyverno-compat` their deletions are held after a restart, until the trigger is updated
  advice: Remove the selector
  reason: An empty selector matches everything in Kubernetes
  directions: [other-object]
  level: attention
  policy: >-
    (rule.generation.synchronize || rule.generation.existing) && rule.spec.?matchConstraints.?objectSelector.hasValue() &&
    !rule.fields.exists(f, f.path.startsWith('matchConstraints/objectSelector/') && (f.item || type(f.value) == string))
  request: >-
    m.?change.orValue('') == 'created' && (rule.generation.existing && m.request.role in ['policy', 'restart', 'source'] ||
    rule.generation.synchronize && m.request.role in ['downstream', 'target'] && m.steps.exists(s, s.role == 'restart')) ||
    m.?change.orValue('') == 'not updated' && m.request.role == 'trigger' && rule.generation.existing && size(rule.lookups) != 0
- id: runs-at-start
  about: A restart, for a rule that runs on existing objects without `synchronize`
  what: it does not run again, so a generated object that was deleted stays deleted, and targets wait for the hourly run; Kyverno runs it at each start and every hour
  reason: A restart should change nothing
  directions: [other-object]
  policy: >-
    rule.generation.existing && !rule.generation.synchronize || rule.type == 'mutateExisting' && (rule.family == 'cel' ||
    rule.spec.mutate.?mutateExistingOnPolicyUpdate.orValue(rule.document.spec.?mutateExistingOnPolicyUpdate.orValue(false)) == true)
  request: m.?change.orValue('') in ['not created', 'not updated'] && m.request.role == 'restart'
- id: clones-outlive-rules
  about: A synchronized classic `clone` rule is deleted
  what: its clones stay; Kyverno deletes them
  reason: Kyverno's own conformance suites expect them to stay
  directions: [other-object]
  policy: >-
    rule.type == 'generate' && rule.fields.exists(f, f.key == 'clone' && f.value != {} && f.path.startsWith('generate/')) &&
    rule.generation.synchronize && rule.spec.generate.?orphanDownstreamOnPolicyDelete.orValue(false) != true
  request: m.?change.orValue('') == 'kept' && m.request.role == 'policy' && m.request.operation == 'DELETE'
- id: restored-again
  about: The object of a synchronized GeneratingPolicy is deleted a second time
  what: it is restored again; Kyverno waits for a change of the trigger or the policy
  reason: Kyverno loses track of an object that it has restored
  directions: [other-object]
  policy: >-
    rule.family == 'cel' && rule.generation.synchronize
  request: >-
    m.?change.orValue('') == 'created' && m.request.operation == 'DELETE' && m.request.role in ['downstream', 'target'] &&
    m.steps.filter(s, s.operation == 'DELETE' && s.role in ['downstream', 'target']).size() > 1
- id: updates-of-created-triggers
  about: A synchronized GeneratingPolicy without the operation UPDATE
  what: its objects follow the trigger when that is updated; Kyverno deletes them at any update
  reason: An unrelated edit should delete nothing
  directions: [other-object]
  policy: >-
    rule.type == 'generate' && rule.family == 'cel' && rule.operations == ['CREATE'] && rule.generation.synchronize
  request: >-
    m.?change.orValue('') in ['kept', 'created'] && m.request.role == 'trigger' && m.request.operation == 'WRITE' &&
    m.steps.filter(s, s.role == 'trigger' && s.object.metadata.name == m.request.object.metadata.name).reverse()[?1].?operation.orValue('') == 'WRITE'
- id: kept-with-selectors
  about: A synchronized GeneratingPolicy with a selector stops generating an object
  what: the object [is kept](controllers.md#rules-that-keep-their-objects) while its trigger exists; Kyverno deletes it, unless the trigger has left the selector
  reason: Nothing is deleted on a guess
  directions: [other-object]
  policy: >-
    rule.family == 'cel' && rule.generation.synchronize &&
    rule.fields.exists(f, f.path.matches('^matchConstraints/(object|namespace)Selector/'))
  request: m.?change.orValue('') == 'kept' && m.request.role in ['trigger', 'policy'] && m.request.operation == 'WRITE'
- id: targets-need-triggers
  about: A MutatingPolicy with `targetMatchConstraints`
  what: its targets are mutated once a trigger exists; Kyverno also mutates them without one, when the policy is written and every hour
  reason: The mutation may read its trigger
  directions: [other-object]
  policy: >-
    rule.family == 'cel' && rule.type == 'mutateExisting' && rule.fields.exists(f, f.path == 'targetMatchConstraints/resourceRules') &&
    !rule.fields.exists(f, f.path == 'targetMatchConstraints/expression')
  request: m.?change.orValue('') == 'not updated' && m.request.role == 'policy' && m.request.operation == 'WRITE'
- id: empty-selectors
  about: "A MutatingPolicy for existing objects with `objectSelector: {}` or `namespaceSelector: {}`"
  what: its empty selector matches all targets, where Kyverno finds none. With `--kyverno-compat` their updates are held
  advice: Remove the selector if they should be mutated
  reason: An empty selector matches everything in Kubernetes
  directions: [other-object]
  level: attention
  policy: >-
    rule.family == 'cel' && rule.type == 'mutateExisting' && rule.fields.exists(f, f.value == {} && f.key in ['objectSelector', 'namespaceSelector'] &&
    f.path.startsWith(has(rule.spec.targetMatchConstraints) ? 'targetMatchConstraints/' : 'matchConstraints/'))
- id: undone-updates
  about: The trigger of a synchronized GeneratingPolicy is updated
  what: its objects are updated; Kyverno sometimes takes its own update for an edit, and undoes it
  reason: It is a race in Kyverno
  directions: [other-object]
  policy: >-
    rule.type == 'generate' && rule.family == 'cel' && 'UPDATE' in rule.operations && size(rule.lookups) == 0 && rule.generation.synchronize
  # Only for a trigger that matches, and for an object that no user has made.
  request: >-
    m.?change.orValue('') == 'overwritten' && m.request.role == 'trigger' && m.request.operation == 'WRITE' &&
    m.name.startsWith(m.request.object.metadata.name) && size(rules) == 1 &&
    !m.steps.exists(s, s.role == 'target' && s.operation == 'WRITE' && s.object.metadata.name == m.name) &&
    m.steps.filter(s, s.role == 'namespace').all(s, s.object.metadata.labels == m.steps[0].object.metadata.labels) &&
    rule.spec.matchConstraints.resourceRules.exists(r, !has(r.resourceNames) || m.request.object.metadata.name in r.resourceNames) &&
    rule.spec.matchConstraints.?objectSelector.?matchLabels.orValue({}).all(key, value, m.request.object.metadata.labels[?key].orValue('') == value)
- id: triggers-leaving-selectors
  about: A trigger leaves a selector of a GeneratingPolicy
  what: its objects stay as they are; Kyverno runs the policy once more for that update, and goes on synchronizing them
  reason: The trigger no longer matches
  directions: [other-object]
  policy: >-
    rule.type == 'generate' && rule.family == 'cel' && rule.fields.exists(f, f.path.matches('^matchConstraints/(object|namespace)Selector/'))
  request: >-
    m.?change.orValue('') in ['not updated', 'not created'] && m.steps.exists(at, s, s.role in ['trigger', 'namespace'] && s.operation == 'WRITE' &&
    (m.request.role != 'trigger' || at == size(m.steps) - 1) &&
    !m.steps.slice(at + 1, size(m.steps)).exists(t, t.role == s.role && t.operation == 'WRITE' && t.object.metadata.name == s.object.metadata.name) &&
    rule.spec.matchConstraints[?s.role == 'trigger' ? 'objectSelector' : 'namespaceSelector'].?matchLabels.orValue({})
    .exists(key, value, s.object.metadata.labels[?key].orValue(value) != value))
- id: shared-objects
  about: Several triggers generate one synchronized object
  what: it stays with the trigger that changed last, and passes to another when that goes; Kyverno takes any trigger's content, and deletes it
  reason: The rule still generates it
  directions: [other-object]
  policy: >-
    rule.generation.synchronize &&
    (rule.family == 'cel' ? rule.lookups.size() > 0 : rule.fields.exists(f, f.path.matches('^generate/(foreach/)?namespace$')) &&
    !rule.reads.exists(r, r.at.matches('^generate/(foreach/)?name(space)?$') && (r.path.startsWith('object/metadata/') || r.path.startsWith('request/'))))
  request: >-
    [m.?change.orValue(''), m.request.role] in [['kept', 'trigger'], ['other content', 'policy']] &&
    m.steps.exists(s, m.steps.exists(t, s.role == 'trigger' && t.role == 'trigger' && s.operation == 'WRITE' && s.object.metadata.name != t.object.metadata.name))
- id: skipped-generation
  about: "`generate` with unmet preconditions"
  what: it is skipped, with the reason; Kyverno gives none, and its CLI still prints `foreach` objects
  reason: Nothing was generated
  directions: [other-message]
  recorded:
    - id: golden-skipped-generation
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.generate: "*", policies.**.preconditions: "*"}
      answer: "preconditions not met"
    - id: golden-loops-ask-preconditions
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.generate.foreach: "*", policies.**.preconditions: "*", expect.results.*.result: skip}
      answer: ": nothing"

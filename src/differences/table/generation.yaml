- id: built-in-objects
  about: A rule that generates the ServiceAccount `default` or the ConfigMap `kube-root-ca.crt`
  peer: A classic rule in Kyverno overwrites the object
  what: Kubernetes creates the ServiceAccount `default` and the ConfigMap `kube-root-ca.crt` in each new Namespace. If a rule generates one of them, Portcullis leaves the existing object unchanged and reports an error
  reason: Portcullis never overwrites an object that the rule did not make
  advice: Use a mutate rule instead
  directions: [other-object]
  level: attention
  policy: >-
    rule.fields.exists(f, f.path in ['generate', 'generate/foreach'] && type(f.value) == map &&
    [f.value.?kind.orValue(''), f.value.?name.orValue('')] in [['ServiceAccount', 'default'], ['ConfigMap', 'kube-root-ca.crt']])
- id: foreign-objects
  about: A synchronized classic rule finds somebody else's object under the name that it generates
  peer: Kyverno overwrites the object
  what: If somebody else's object has the name that the rule generates, Portcullis leaves it unchanged and reports an error
  reason: Portcullis never overwrites an object that the rule did not make
  advice: Follow the error's instructions to hand the object over to the rule
  directions: [other-object]
  common: 9
  policy: rule.family == 'classic' && rule.generation.synchronize
  request: >-
    m.?change.orValue('') == 'not updated' && m.request.role in ['trigger', 'policy', 'restart'] &&
    m.steps.exists(s, s.role == 'target' && s.operation == 'WRITE' && s.object.metadata.name == m.name)
- id: immutable-generated-objects
  about: A policy is deleted and created again, and its generated object needs another value in an immutable field
  peer: Kyverno deletes the object with the old policy, and generates it again
  what: If a policy returns within the grace period and would change an immutable field of its object, Portcullis keeps the object and reports an error. It replaces only a RoleBinding or ClusterRoleBinding whose role has changed
  reason: Replacing another kind of object could destroy data, such as the volume of a claim
  advice: Delete the object to have it generated again
  directions: [other-object]
- id: applied-generated-objects
  about: Somebody applies their own content over a generated object, and its trigger stops matching or is deleted
  peer: Kyverno deletes the object
  what: If somebody has applied other content over an object that its rule no longer generates, Portcullis [keeps the object](synchronize.md#when-an-object-stays) and lists it. RBAC objects are still deleted
  reason: One `kubectl apply` can opt out of a rule and supply the team's own object
  directions: [other-object]
- id: applied-cloned-secrets
  about: Somebody applies a manifest over a cloned Secret, and the rule no longer clones it
  peer: Kyverno deletes the Secret
  what: If somebody has applied a manifest over a cloned Secret, Portcullis [keeps that Secret](synchronize.md#when-an-object-stays) when its trigger stops matching or its source is deleted
  reason: The Secret may be the team's own by then, and the team could have copied the clone anyway
  advice: To withdraw a login, rotate it, and look for kept Secrets with `portcullis triggers list`
  directions: [other-object]
  policy: >-
    rule.generation.synchronize && (rule.family == 'cel' ? rule.lookups.exists(l, l.resource == 'secrets')
    : 'secrets' in rule.products && rule.fields.exists(f, f.key in ['clone', 'cloneList'] && f.value != {}))
- id: missing-sources
  about: A generate rule whose source or variable is missing
  peer: For a classic rule, the CLI of Kyverno 1.19 reports a pass, and prints an empty object
  what: Portcullis reports an error if the source or a variable of a generate rule is missing
  reason: Nothing was generated
  advice: Add the source to the inputs of your test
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
  about: A precondition of a generate or mutate-existing rule ends in an error
  peer: Kyverno skips the object silently
  what: If a precondition of a generate or mutate-existing rule ends in an error, Portcullis counts the object as a failed trigger, which raises an alert. A field that the object merely lacks is no such error, unless the object already has synchronized objects
  reason: A rule that cannot be evaluated should not go unnoticed
  advice: Correct the precondition
  directions: [other-message]
- id: opt-in-labels
  about: A synchronized rule grants access, and a precondition reads a label or annotation without a default
  peer: Kyverno cannot evaluate the precondition, and keeps the objects
  what: If a trigger loses a label or annotation that a precondition reads, and the preconditions are false for an empty value, Portcullis [deletes the trigger's RBAC objects and cloned Secrets](synchronize.md#when-an-object-stays)
  reason: Removing an opt-in label should revoke access
  advice: Add `|| ''` to the variable, so that both engines delete all of the trigger's objects
  directions: [other-object]
  level: attention
  policy: >-
    rule.generation.synchronize && (rule.products.exists(p, p.matches('^(cluster)?role(binding)?s$')) ||
    'secrets' in rule.products && rule.fields.exists(f, f.key in ['clone', 'cloneList'] && f.value != {})) &&
    rule.fields.exists(f, f.path.startsWith('preconditions/') && f.requires.exists(p,
    p.matches('^request/object/metadata/(labels|annotations)/') && !p.endsWith('/kubernetes.io~1metadata.name') &&
    !rule.reads.exists(r, r.at.startsWith('match') && 'request/' + r.path == p)))
- id: failing-edits-end-access
  about: A synchronized rule generates RBAC objects from the content of its trigger
  peer: Kyverno cannot run the rule, and keeps the objects
  what: If an edit of a trigger makes a working rule fail, for example because it removes the last member of a team, Portcullis [deletes the trigger's RBAC objects](synchronize.md#when-an-object-stays) after a grace period
  reason: An emptied list is usually absent, and the last member should lose access like any other
  advice: Give optional fields a default, and repair failed triggers within the grace period
  directions: [other-object]
  policy: >-
    rule.generation.synchronize && rule.products.exists(p, p.matches('^(cluster)?role(binding)?s$')) &&
    rule.reads.exists(r, r.path.startsWith('object/') && !r.at.startsWith('match/') && !r.at.startsWith('matchConstraints') &&
    !(r.path in ['object/apiVersion', 'object/kind', 'object/metadata', 'object/metadata/name', 'object/metadata/namespace', 'object/metadata/uid']))
- id: deleted-with-trigger
  about: A synchronized classic rule with `operations`, or with users or roles in `match` or `exclude`
  peer: Kyverno deletes the objects only if the rule matches the request that deletes or changes the trigger
  what: If a trigger is deleted or stops matching, Portcullis [deletes its objects](synchronize.md#when-an-object-is-deleted), whichever operations or users the rule names. A rule for CREATE alone still keeps its claims, volumes, Namespaces and custom resources
  reason: A binding should not outlive the team that it was generated for
  advice: Turn `synchronize` off if the objects should outlive their trigger
  directions: [other-object]
  level: attention
  policy: >-
    rule.family == 'classic' && rule.generation.synchronize && (rule.generation.deletesSometimes || rule.generation.deletesNever) &&
    !('DELETE' in rule.operations)
  request: m.?change.orValue('') == 'deleted' && m.request.role == 'trigger'
- id: no-longer-generated
  about: A synchronized rule with a `foreach` or a changing name, or a GeneratingPolicy with a selector or a namespace
  peer: Kyverno keeps it
  what: Portcullis [deletes a synchronized object](synchronize.md#when-an-object-is-deleted) that its rule no longer generates
  reason: A member who leaves a list should lose the binding. An object is also no longer generated when the rule gives it a new name, when its trigger leaves the selector of a GeneratingPolicy, and when the trigger of a NamespacedGeneratingPolicy is deleted
  advice: Turn `synchronize` off if the objects should stay
  directions: [other-object]
  level: attention
  # A Namespace cannot leave a selector that tests only its name.
  policy: >-
    !rule.generation.synchronize ? [] : rule.family == 'cel'
    ? (rule.generation.deletesSometimes && ['objectSelector', 'namespaceSelector'].exists(s,
    rule.spec.matchConstraints[?s].?matchLabels.orValue({}).exists(k, k != 'kubernetes.io/metadata.name') ||
    rule.spec.matchConstraints[?s].?matchExpressions.orValue([]).exists(e, e.key != 'kubernetes.io/metadata.name'))
    ? ['when a trigger leaves the selector'] : []) +
    (rule.kind == 'NamespacedGeneratingPolicy' ? ['when a trigger of this namespaced policy is deleted or stops matching'] : [])
    : (rule.fields.exists(f, f.path == 'generate/foreach' && f.item) ? ['when an item leaves the foreach'] : []) +
    (rule.reads.exists(r, r.at in ['generate/name', 'generate/namespace'] && r.whole &&
    !(r.path in ['object/metadata/name', 'object/metadata/namespace', 'object/metadata/uid', 'request', 'request/name', 'request/namespace']))
    ? ['when the rule gives it a new name or namespace'] : [])
  request: m.?change.orValue('') == 'deleted' && m.request.role in ['trigger', 'namespace'] && m.request.operation == 'WRITE'
- id: lookups-end-access
  about: A synchronized rule has a lookup, and generates RBAC objects
  peer: Kyverno keeps them until the trigger or the policy changes
  what: If the answer to a lookup changes, such as a list of teams in a ConfigMap, Portcullis [deletes the RBAC objects](synchronize.md#when-an-object-is-deleted) that the rule no longer generates, after a grace period
  reason: A team that leaves the list should lose its access
  advice: Turn `synchronize` off if the objects should stay
  directions: [other-object]
  level: attention
  policy: >-
    rule.generation.synchronize && rule.products.exists(p, p.matches('^(cluster)?role(binding)?s$')) && rule.reads.exists(r, r.path == 'lookup')
- id: irreplaceable-objects
  about: A synchronized rule generates a claim, a volume, a Namespace or a password
  peer: Kyverno deletes them at once with their trigger, and also when the trigger stops matching or the policy is deleted
  what: Portcullis [deletes a generated claim, volume, Namespace or password only after its trigger](synchronize.md#when-an-object-is-deleted), so removing a label or a policy does not remove a tenant. It first waits for a grace period of ten minutes, unless the trigger was a Namespace or has gone with one
  reason: Their data cannot be generated again, and belongs to one tenant
  advice: To remove a tenant, delete its trigger, or the objects that `portcullis triggers list` shows as `unclaimed`
  directions: [other-object]
  level: attention
  policy: >-
    rule.generation.synchronize && rule.products.exists(p,
    p in ['persistentvolumeclaims', 'persistentvolumes', 'namespaces'] || p == 'secrets' && 'random' in rule.calls)
- id: custom-resources-wait
  about: A synchronized rule generates a custom resource
  peer: Kyverno deletes it at once
  what: If a trigger stops matching or is deleted, Portcullis deletes its generated custom resources only after a [grace period](synchronize.md#when-an-object-is-deleted) of ten minutes, even the policies of a service mesh. They go at once if the trigger is a deleted Namespace, or was in one
  reason: A custom resource can stand for a database or a bucket
  advice: Shorten `controllers.deletionGracePeriod` if they must go sooner
  directions: [other-object]
  policy: rule.generation.synchronize && rule.generation.customResources
- id: recreated-triggers
  about: A trigger is deleted and created again, and its synchronized rule generates data or custom resources
  peer: Kyverno deletes the objects, and generates new ones
  what: If a trigger [returns unchanged within the grace period](synchronize.md#a-new-trigger-with-an-old-name), it keeps its claims, volumes, Namespaces, passwords and custom resources. So recreating a trigger does not reset its password. If it returns with changes, those outside its namespace wait until you hand them over or delete them, and until then it gets no access outside its namespace
  reason: "`kubectl replace --force` should destroy no data, and a new tenant with an old name should not get the old tenant's data"
  advice: To reset a password, annotate its Secret with `portcullis/overwrite=true`. To hand objects over, run the command that `portcullis triggers list` prints
  directions: [other-object]
  policy: >-
    rule.generation.synchronize && rule.resources != ['namespaces'] && (rule.generation.customResources || rule.products.exists(p,
    p in ['persistentvolumeclaims', 'persistentvolumes', 'namespaces'] || p == 'secrets' && 'random' in rule.calls))
- id: values-drawn-once
  about: A synchronized rule uses random values or the time
  peer: Kyverno writes new values whenever it runs the rule
  what: Portcullis [draws a random value once](synchronize.md#random-values-times-and-requesters), and a time in an object stays the time of its creation. So an update of the trigger renews no token. A rule that puts the time into a name runs as if it lacked `synchronize`
  reason: A new label should not replace a password that is in use
  advice: To renew a value, annotate the object with `portcullis/overwrite=true`, or delete it
  directions: [other-object]
  level: attention
  policy: rule.generation.synchronize && ('random' in rule.calls || rule.generation.clock)
- id: first-requester
  about: The objects of a synchronized rule name the requester
  peer: Kyverno generates them again for the user of each request that the rule matches
  what: In Portcullis, synchronized objects go on naming [whoever first made the trigger match](synchronize.md#random-values-times-and-requesters)
  reason: Whoever merely labels a Namespace should not become its owner
  advice: Match only UPDATE if the objects should name the latest user
  directions: [other-object]
  level: attention
  policy: rule.generation.synchronize && rule.generation.requester && (size(rule.operations) == 0 || '*' in rule.operations || 'CREATE' in rule.operations && 'UPDATE' in rule.operations)
- id: creations-in-outages
  about: A GeneratingPolicy reads the requester, and matches the creation of Namespaces or custom resources
  peer: Kyverno admits the request, and generates nothing for it
  what: If a GeneratingPolicy reads the requester, the Namespaces and custom resources that it names [cannot be created while Portcullis is down](reference/controller-reference/triggers.md#if-a-request-cannot-be-recorded). With `--kyverno-compat`, they are admitted as in Kyverno
  reason: Nothing shows later who has created the trigger, so it would never get its objects, such as a NetworkPolicy
  advice: "To admit them in every installation, annotate the policy with `portcullis/failure-policy: Ignore`"
  directions: [denies-more]
  policy: rule.generation.failsClosed && !rule.document.metadata.?annotations[?'portcullis/failure-policy'].hasValue()
- id: stops-matching
  about: A synchronized object is no longer generated, for a reason that Kyverno does not act on
  peer: Kyverno does not react to some of these causes, and leaves the object as it is
  what: If a synchronized rule no longer generates an object, for example because the labels of the trigger's Namespace have changed, Portcullis [deletes the object](synchronize.md#when-an-object-is-deleted)
  reason: The present state of the cluster decides what should exist
  advice: Turn `synchronize` off if the objects should stay
  directions: [other-object]
- id: objects-follow
  about: The rule, source or content of a synchronized object changes in a way that Kyverno misses
  peer: Kyverno leaves the object out of date if its classic rule names `operations` or has got another source, or if its GeneratingPolicy has lost track of it
  what: Portcullis updates a synchronized object whenever its rule, source or content changes, so it undoes every edit
  reason: A synchronized object should follow its rule
  advice: Put the edits that you want to keep into the rule
  directions: [other-object]
  policy: >-
    rule.generation.synchronize && (rule.family == 'cel' || rule.fields.exists(f, f.path.matches('^(match|exclude)/.*operations$') && f.item ||
    f.key in ['clone', 'cloneList'] && f.value != {}))
  request: >-
    m.?change.orValue('') == 'overwritten' && m.request.operation != 'DELETE' && (rule.family == 'cel'
    ? m.steps.exists(s, s.role == 'restart' || s.role in ['downstream', 'target', 'trigger'] && s.operation == 'DELETE')
    : rule.fields.exists(f, f.path.matches('^(match|exclude)/.*operations$') && f.item) ? m.request.role in ['policy', 'source', 'other', 'trigger', 'restart']
    : m.steps.filter(s, s.role == 'policy').size() > 1)
- id: unseen-deletions
  about: Kyverno's configuration excludes users other than the kubelets
  peer: Kyverno ignores the changes that excluded users make to triggers
  what: In Portcullis, a user whom Kyverno's configuration excludes still triggers generate rules. So that user's changes can also delete synchronized objects
  reason: Portcullis learns of changes from a watch, which does not show the user
  advice: Move the exclusions into your policies before the cut-over
  directions: [other-object]
  level: attention
  code: setting
- id: late-sources
  about: The source of a clone is created after the trigger
  peer: Kyverno has given up on the trigger by then
  what: Portcullis clones a source even if it appears after the trigger
  reason: The order in which you deploy objects should not matter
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
  peer: Kyverno runs the rule only for a request with one of those operations
  what: Even if a classic generate rule names `operations`, Portcullis restores its missing objects and honours `generateExisting`
  reason: The rule asks for these objects
  directions: [other-object]
  policy: >-
    rule.type == 'generate' && rule.family == 'classic' && rule.operations.exists(o, o in ['CREATE', 'UPDATE']) &&
    (rule.generation.synchronize || rule.generation.existing)
  request: >-
    m.?change.orValue('') == 'created' && (m.request.role != 'trigger' || !('UPDATE' in rule.operations) && m.request.operation == 'WRITE')
- id: created-after-edits
  about: A trigger lacks its objects after you edit a synchronized rule, or after an exception ends
  peer: Kyverno can wait for the next update of the trigger
  what: If a trigger lacks its objects after you edit a synchronized rule, or after an exception ends, Portcullis generates them at once
  reason: The rule asks for these objects
  directions: [other-object]
  policy: rule.generation.synchronize
  # Only if a trigger was written after the first version of the policy.
  request: >-
    m.?change.orValue('') == 'created' && (m.request.role == 'exception' || m.request.role == 'policy' && m.request.operation == 'WRITE') &&
    (rule.generation.existing || m.steps.exists(at, s, s.role == 'trigger' && s.operation == 'WRITE' && m.steps.slice(0, at).exists(p, p.role == 'policy')))
- id: existing-triggers-at-once
  about: "A GeneratingPolicy with `objectSelector: {}`"
  peer: With that selector Kyverno finds no existing triggers, and it forgets its generated objects when it restarts
  what: "Portcullis takes `objectSelector: {}` to match everything, so `generateExisting` works. It also goes on updating and deleting such a policy's objects after a restart"
  reason: An empty selector matches everything in Kubernetes
  advice: Remove the empty selector
  directions: [other-object]
  level: attention
  policy: >-
    (rule.generation.synchronize || rule.generation.existing) && rule.spec.?matchConstraints.?objectSelector.hasValue() &&
    !rule.fields.exists(f, f.path.startsWith('matchConstraints/objectSelector/') && (f.item || type(f.value) == string))
  request: >-
    m.?change.orValue('') == 'created' && (rule.generation.existing && m.request.role in ['policy', 'restart', 'source'] ||
    rule.generation.synchronize && m.request.role in ['downstream', 'target'] && m.steps.exists(s, s.role == 'restart')) ||
    m.?change.orValue('') == 'deleted' && rule.generation.synchronize && m.steps.exists(s, s.role == 'restart') ||
    m.?change.orValue('') == 'not updated' && m.request.role == 'trigger' && rule.generation.existing && size(rule.lookups) != 0
- id: runs-at-start
  about: The controller restarts, and a rule without `synchronize` applies to existing objects
  peer: Kyverno runs such rules at each start and every hour
  what: When Portcullis restarts, it does not run rules without `synchronize` again for existing objects. A generated object that somebody has deleted stays deleted, and mutate-existing rules wait for their hourly run
  reason: A restart should change nothing
  advice: "Set `synchronize: true` if deleted objects should come back"
  directions: [other-object]
  policy: >-
    rule.generation.existing && !rule.generation.synchronize || rule.type == 'mutateExisting' && (rule.family == 'cel' ||
    rule.spec.mutate.?mutateExistingOnPolicyUpdate.orValue(rule.document.spec.?mutateExistingOnPolicyUpdate.orValue(false)) == true)
  request: m.?change.orValue('') in ['not created', 'not updated'] && m.request.role == 'restart'
- id: clones-outlive-rules
  about: A synchronized classic `clone` rule is deleted
  peer: Kyverno deletes the clones
  what: When you delete a synchronized classic `clone` rule, Portcullis keeps its clones
  reason: Kyverno's own conformance suites expect them to stay
  advice: Delete the clones yourself if you no longer need them
  directions: [other-object]
  policy: >-
    rule.type == 'generate' && rule.fields.exists(f, f.key == 'clone' && f.value != {} && f.path.startsWith('generate/')) &&
    rule.generation.synchronize && rule.spec.generate.?orphanDownstreamOnPolicyDelete.orValue(false) != true
  request: m.?change.orValue('') == 'kept' && m.request.role == 'policy' && m.request.operation == 'DELETE'
- id: restored-again
  about: The object of a synchronized GeneratingPolicy is deleted a second time
  peer: After the second deletion, Kyverno 1.19 sometimes waits until the trigger or the policy changes
  what: Portcullis restores the object of a synchronized GeneratingPolicy each time that somebody deletes it
  reason: Kyverno loses track of an object that it has restored
  directions: [other-object, kyverno-fails]
  policy: >-
    rule.family == 'cel' && rule.generation.synchronize
  request: >-
    m.?change.orValue('') == 'created' && m.request.operation == 'DELETE' && m.request.role in ['downstream', 'target'] &&
    m.steps.filter(s, s.operation == 'DELETE' && s.role in ['downstream', 'target']).size() > 1
- id: updates-of-created-triggers
  about: A trigger is updated, and its synchronized GeneratingPolicy matches only CREATE
  peer: Kyverno deletes the generated objects at any update of the trigger
  what: If a synchronized GeneratingPolicy matches only CREATE, Portcullis keeps its objects in step when their trigger is updated
  reason: An unrelated edit should delete nothing
  advice: Kyverno may already have deleted the objects of some triggers. To get them back, enable `generateExisting` after the cut-over
  directions: [other-object]
  policy: >-
    rule.type == 'generate' && rule.family == 'cel' && rule.operations == ['CREATE'] && rule.generation.synchronize
  request: >-
    m.?change.orValue('') in ['kept', 'created'] && m.request.role == 'trigger' && m.request.operation == 'WRITE' &&
    m.steps.filter(s, s.role == 'trigger' && s.object.metadata.name == m.request.object.metadata.name).reverse()[?1].?operation.orValue('') == 'WRITE'
- id: targets-need-triggers
  about: A MutatingPolicy with `targetMatchConstraints`
  peer: Kyverno also mutates them without a trigger, when the policy is written and every hour
  what: Portcullis mutates the targets of a MutatingPolicy only if some object matches the policy's `matchConstraints`, and so triggers it
  reason: The mutation may read its trigger
  advice: Make sure that some object matches `matchConstraints`
  directions: [other-object]
  policy: >-
    rule.family == 'cel' && rule.type == 'mutateExisting' && rule.fields.exists(f, f.path == 'targetMatchConstraints/resourceRules') &&
    !rule.fields.exists(f, f.path == 'targetMatchConstraints/expression')
  request: m.?change.orValue('') == 'not updated' && m.request.role == 'policy' && m.request.operation == 'WRITE'
- id: empty-selectors
  about: "A MutatingPolicy for existing objects with `objectSelector: {}` or `namespaceSelector: {}`"
  peer: With an empty selector, Kyverno finds no targets
  what: In Portcullis, an empty selector in a MutatingPolicy for existing objects matches all targets. With `--kyverno-compat`, their updates are [held back](holds.md#while-portcullis-predicts-kyverno)
  reason: An empty selector matches everything in Kubernetes
  advice: Remove the selector if the targets should be mutated
  directions: [other-object]
  level: attention
  policy: >-
    rule.family == 'cel' && rule.type == 'mutateExisting' && rule.fields.exists(f, f.value == {} && f.key in ['objectSelector', 'namespaceSelector'] &&
    f.path.startsWith(has(rule.spec.targetMatchConstraints) ? 'targetMatchConstraints/' : 'matchConstraints/'))
- id: undone-updates
  about: The trigger of a synchronized GeneratingPolicy is updated
  peer: Kyverno 1.19 sometimes takes its own update for an edit by a user, and undoes it
  what: When the trigger of a synchronized GeneratingPolicy is updated, Portcullis updates the generated objects
  reason: Kyverno's behaviour is a race
  directions: [other-object, kyverno-fails]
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
  about: A trigger stops matching a selector of its GeneratingPolicy
  peer: Kyverno runs the policy once more for that update, and goes on synchronizing the objects
  what: When a trigger stops matching a selector of its GeneratingPolicy, Portcullis no longer creates or updates objects for it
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
  about: Several triggers generate the same synchronized object
  peer: Kyverno takes the content from any of the triggers, and deletes the object when one of them is deleted
  what: If several triggers generate the same synchronized object, its content follows one of them, and not the one that changed last. When that trigger is deleted, the object stays and gets the content of another
  reason: The rule still generates the object
  advice: Put the trigger's name into the object's name if each trigger should have its own, or use a mutate-existing rule to follow the latest
  directions: [other-object]
  policy: >-
    rule.generation.synchronize &&
    (rule.family == 'cel' ? rule.lookups.size() > 0 : rule.fields.exists(f, f.path.matches('^generate/(foreach/)?namespace$')) &&
    !rule.reads.exists(r, r.at.matches('^generate/(foreach/)?name(space)?$') && (r.path.startsWith('object/metadata/') || r.path.startsWith('request/'))))
  request: >-
    [m.?change.orValue(''), m.request.role] in [['kept', 'trigger'], ['other content', 'policy']] &&
    m.steps.exists(s, m.steps.exists(t, s.role == 'trigger' && t.role == 'trigger' && s.operation == 'WRITE' && s.object.metadata.name != t.object.metadata.name))
- id: skipped-generation
  about: A generate rule whose preconditions do not hold
  peer: Kyverno gives no reason, and its CLI still prints the objects of a `foreach`
  what: If the preconditions of a generate rule do not hold, Portcullis reports a skip, with the reason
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
- id: ambiguous-cleanup-kinds
  about: A cleanup policy names a kind that several API groups have
  peer: Kyverno deletes the objects of one of those groups
  what: If several CRDs define a kind that a cleanup policy names without a group, Portcullis deletes none of their objects and reports an error. It does the same if one CRD shares its kind with a built-in resource that the cluster does not serve, such as `Workload`
  reason: Installing a CRD must not turn a policy against other objects
  advice: Name the group, as in `velero.io/v1/Backup`
  directions: [other-object]
- id: emptied-cleanup-lists
  about: An empty list of namespaces or names in a cleanup policy
  peer: Kyverno takes the empty list for no limit, and deletes in every namespace or under every name
  what: "If a filter in a cleanup policy's `match` has `namespaces: []` or `names: []`, it matches nothing in Portcullis"
  reason: A template that renders an empty list must not delete in the whole cluster
  advice: Write `["*"]` if you mean all namespaces or names
  directions: [other-object]
  level: attention
  policy: >-
    rule.type == 'delete' && rule.family == 'classic' && has(rule.spec.match) &&
    ([rule.spec.match] + rule.spec.match.?any.orValue([]) + rule.spec.match.?all.orValue([])).exists(f,
    ['namespaces', 'names'].exists(k, k in f.?resources.orValue({}) && (f.resources[k] == null || f.resources[k] == [])))
- id: widening-cleanup-updates
  about: An update removes the list of namespaces or names from a policy that deletes
  peer: Kyverno accepts the update, and deletes in every namespace or under every name
  what: Portcullis [refuses an update](reference/controller-reference/cleanup.md#empty-lists) that removes `namespaces` or `names` from a filter of a cleanup policy's `match`, or that empties the `resourceNames` of a DeletingPolicy
  reason: If a template renders a list without a value, the API server drops the key
  advice: To lift the limit, write `["*"]` in a cleanup policy, or remove `resourceNames`
  directions: [denies-more]
  policy: >-
    rule.type == 'delete' && rule.fields.exists(f,
    f.path.matches('^match/.*resources/(name|names|namespaces)$') || f.path == 'matchConstraints/resourceRules/resourceNames')
- id: whole-ttl
  about: A TTL label such as `2.0d` or `6M`
  peer: Kyverno skips what it does not know, so `2.0d` deletes the object at once, and `6M` after six minutes
  what: If Portcullis cannot [read a TTL label as a whole](reference/controller-reference/cleanup.md#ttl-labels), it deletes nothing. An exception whose unreadable label has a digit counts as expired
  reason: A misread duration deletes an object early
  advice: Write whole numbers with units, as in `48h` or `180d`
  directions: [other-object, denies-more]
  policy: >-
    rule.hasUnreadableTtl || rule.type != 'exception' && rule.constants.exists(c, c == 'cleanup.kyverno.io/ttl') ||
    rule.writes.exists(w, w.path.endsWith('cleanup.kyverno.io~1ttl'))
- id: failed-calls-delete-nothing
  about: A failed call in a policy that deletes
  peer: Kyverno takes the error page or the `default` for the answer, and can delete every object
  what: In a DeletingPolicy that does not read `statusCode`, a response without a 2xx status or without JSON is an error. In a cleanup policy, a `default` replaces only a 404. In both cases the object [is not deleted](reference/controller-reference/cleanup.md#failed-calls)
  reason: The outage of a service says nothing about the object
  advice: If another status is an answer for you, test `statusCode` in a DeletingPolicy
  directions: [other-object]
  policy: >-
    rule.type == 'delete' && (rule.family == 'cel' ? rule.http :
    rule.fields.exists(f, f.key == 'default') && rule.fields.exists(f, f.key in ['apiCall', 'globalReference']))

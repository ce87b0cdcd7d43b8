- id: autogen-texts
  about: A message or string literal that contains `object.spec`, in a CEL policy for Pods
  peer: For Pod controllers, Kyverno also rewrites `object.spec` inside strings
  what: Portcullis leaves messages and string literals as they are
  reason: Text is not an access to the object
  directions: [admits-more, denies-more, other-message]
  policy: rule.family == 'cel' && rule.controllers && rule.constants.exists(c, c.matches('(^o|[^a-zA-Z]o|oldO)bject[.](spec|metadata)'))
  recorded:
    - id: autogen-texts
      kind: autogen
      data: autogen
      when: {policy.spec: "*object.*"}
      answer: "texts stay"
- id: autogen-workload-metadata
  about: "`metadata.name`, `uid` or `ownerReferences` in a CEL policy for Pods"
  peer: For a Pod controller, Kyverno looks for these fields in the Pod template, which is an error
  what: Portcullis reads the name, UID and owners of the Pod controller itself
  reason: A template has none of them
  directions: [admits-more, denies-more, other-object, other-message, kyverno-fails]
  policy: >-
    rule.family == 'cel' && rule.controllers && rule.reads.exists(r, !r.at.startsWith('matchConstraints') &&
    r.path.matches('^(object|oldObject)/metadata/(name|generateName|uid|ownerReferences)$'))
  request: blamed && m.request.object.kind != 'Pod'
  recorded:
    - id: autogen-workload-metadata
      kind: autogen
      data: autogen
      when: {policy.spec: "*bject.metadata*"}
      answer: "workload metadata stays"
    - id: metadata-of-the-workload
      kind: kyverno-admission
      data: kyverno-admission
      when: {policies.**.messageExpression: "*object.metadata.name*", request.kind.kind: [Deployment, StatefulSet, DaemonSet, ReplicaSet, Job, CronJob]}
      answer: " failed: "
- id: autogen-accesses
  about: "`object.?spec`, `object['spec']` or a variable for the object in a CEL policy for Pods"
  peer: Kyverno does not recognise these spellings, and reads the controller's own spec
  what: For Pod controllers, Portcullis reads `object.?spec` and `object['spec']` from the Pod template, so a controller gets the verdict of its Pods
  reason: The spelling of an access should not change its meaning
  advice: Run `portcullis scan` to see which controllers now fail the policy
  directions: [admits-more, denies-more, other-message]
  common: 10
  level: attention
  policy: rule.type != 'mutate' && rule.autogen.missed
  request: blamed && m.request.object.kind != 'Pod'
  recorded:
    - id: autogen-accesses
      kind: autogen
      data: autogen
      when: {policy.spec: "*bject*"}
      answer: "accesses are parsed"
- id: autogen-mutation-conditions
  about: "`object.metadata.?labels` or `object.?spec` in a MutatingPolicy for Pods"
  peer: Kyverno reads them from the controller itself
  what: For Pod controllers, Portcullis reads these fields from the Pod template
  reason: The spelling of an access should not change its meaning
  advice: Check that the mutation is right for Pod templates
  directions: [admits-more, denies-more, other-object]
  policy: rule.type == 'mutate' && rule.autogen.missed
  request: matched && m.request.object.kind != 'Pod'
- id: autogen-refused
  about: A CEL expression that refers to the Pod only in some cases
  peer: Kyverno rewrites the text of the expression, and applies the result to Pod controllers
  what: Portcullis cannot rewrite an expression of the policy for Pod controllers, so it checks only their Pods
  reason: A rewrite would change its meaning
  advice: Run `portcullis autogen` to see the expression, and make it read `object.spec` directly
  directions: [admits-more, other-object]
  level: attention
  policy: rule.autogen.refused
  request: m.request.object.kind in ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'Job', 'CronJob']
- id: autogen-patches
  about: A MutatingPolicy for Pods with JSON Patch paths, metadata or variables
  peer: Kyverno leaves the controllers unchanged, or denies them with an error
  what: Portcullis may also mutate the Pod templates of controllers when they are created or changed
  reason: Kyverno's rewritten mutation fails, or changes the controller instead of its template
  advice: Set `spec.autogen.podControllers.controllers` to `[]` to mutate only Pods
  directions: [admits-more, denies-more, other-object, other-message]
  common: 11
  level: attention
  policy: rule.autogen.mutatesTemplates
  request: matched && m.request.object.kind != 'Pod'
  recorded:
    - id: autogen-patches
      kind: autogen
      data: autogen
      when: {policy.kind: MutatingPolicy}
      answer: "patches move"
    - id: mutations-of-controllers
      kind: kyverno-admission
      data: kyverno-admission
      when: {policies.*.kind: MutatingPolicy, request.kind.kind: [Deployment, StatefulSet, DaemonSet, ReplicaSet, Job, CronJob]}
      answer: "patched: {"
- id: autogen-namespaced
  about: A NamespacedValidatingPolicy for Pods without match conditions
  peer: Kyverno registers no webhook for them, so it checks only Pods
  what: Portcullis also checks Pod controllers, such as Deployments
  reason: Kyverno generates the same rules, and runs them once the policy has a match condition
  advice: Set `spec.autogen.podControllers.controllers` to `[]` to check only Pods
  directions: [denies-more, other-message]
  level: attention
  policy: rule.kind == 'NamespacedValidatingPolicy' && rule.controllers && size(rule.spec.?matchConditions.orValue([])) == 0
  request: blamed && m.request.object.kind != 'Pod' && m.kyverno.outcome == 'admitted'
- id: autogen-exceptions
  about: "`object.spec` in an exception for a CEL policy"
  peer: In Kyverno it always means the controller's own spec
  what: For a Pod controller, Portcullis takes `object.spec` in an exception to mean the Pod template, unless the condition reads `object.kind` or the template itself
  reason: Otherwise an exception for Pods would fail on each of their controllers
  advice: Test `object.kind` in the condition if you mean the controller's own spec
  directions: [admits-more, denies-more, other-object, other-message]
  level: attention
  policy: >-
    rule.type == 'exception' && rule.family == 'cel' && rule.reads.exists(r, r.path == 'object/spec') &&
    !rule.reads.exists(r, r.path in ['object/kind', 'object/spec/template', 'object/spec/jobTemplate']) &&
    (size(rule.exempts) == 0 || rules.exists(r, r.controllers && r.subject in rule.exempts))
  request: m.request.object.kind in ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'Job', 'CronJob']
  recorded:
    - id: exceptions-of-controllers
      kind: kyverno-admission
      data: kyverno-admission
      when: {exceptions.**.expression: "*object.spec*", request.kind.kind: [Deployment, StatefulSet, DaemonSet, ReplicaSet, Job, CronJob]}
      exactly: "allowed"
    - id: golden-exceptions-of-controllers
      kind: kyverno-golden
      data: kyverno-golden
      when: {files.*: "*PolicyException*object.spec*", resources.*.kind: [Deployment, StatefulSet, DaemonSet, ReplicaSet, Job, CronJob]}
      answer: ["skip (rule is skipped due to policy exception: ", "| evaluation | "]
- id: autogen-targets
  about: A classic rule for Pods with `mutate.targets`
  peer: Kyverno's rules for Pod controllers lose the targets, and patch the controller itself
  what: In Portcullis, the rules for Pod controllers keep `mutate.targets`, so a controller also triggers a change of the targets
  reason: The patch is meant for the targets
  advice: "Set the annotation `pod-policies.kyverno.io/autogen-controllers: none` if only Pods should trigger the rule"
  directions: [other-object]
  level: attention
  policy: rule.family == 'classic' && rule.type == 'mutateExisting' && rule.controllers
  request: matched && m.request.object.kind != 'Pod'
  recorded:
    - id: autogen-targets
      kind: autogen
      data: autogen
      when: {policy.spec.rules.*.mutate.targets: "*"}
      answer: '"mutate":{"targets":['
- id: autogen-by-action
  about: A classic policy that gets no rules for Pod controllers, but has one rule for Pods and another for a controller
  peer: Kyverno also applies the rule for Pods to that controller, if the rules that have its action would get autogen by themselves
  what: Portcullis applies the rule for Pods only to Pods
  reason: Kyverno's status and reports show no such generated rule either
  advice: Move the rule for Pods into a policy of its own, so that it covers controllers
  directions: [admits-more, other-message]
  policy: >-
    rule.family == 'classic' && rule.type == 'validate' && rule.resources == ['pods'] &&
    rule.document.metadata.?annotations[?'pod-policies.kyverno.io/autogen-controllers'].orValue('') != 'none' &&
    rules.exists(r, r.subject == rule.subject && r.type == 'validate' &&
    r.resources.exists(k, k in ['deployments', 'statefulsets', 'daemonsets', 'replicasets', 'jobs', 'cronjobs']))
  request: "['autogen-', 'autogen-cronjob-'].exists(prefix, said.contains(prefix + rule.name))"
- id: autogen-qualified-kinds
  about: A classic rule for `v1/Pod` beside a rule for `Pod`
  peer: Kyverno's webhook checks them only if both rules validate with the same action
  what: Portcullis also applies the rule for `v1/Pod` to Pod controllers
  reason: Kyverno's status and reports show these generated rules too
  directions: [denies-more, other-message]
  policy: rule.family == 'classic' && rule.type == 'validate' && rule.controllers && !('Pod' in rule.kinds)
  request: "['autogen-', 'autogen-cronjob-'].exists(prefix, said.contains(prefix + rule.name))"
- id: autogen-references
  about: A `$( )` reference in the message of a classic rule, when the object is a CronJob
  peer: Kyverno rewrites the reference twice, so it leads nowhere
  what: Portcullis resolves the reference
  reason: The message should be the same as for a Pod
  directions: [other-message]
  recorded:
    - id: autogen-references
      kind: autogen
      data: autogen
      when: {policy.spec.rules.*.validate.message: "*$(*pattern/*"}
      answer: "attern/spec/jobTemplate/spec/template/spec/containers/"
- id: workload-skips
  about: A policy for Pods meets a ReplicaSet that has an owner, or an update that only scales down, suspends or releases a workload
  peer: Kyverno applies its rules for Pod controllers to these requests too
  what: Portcullis's [rules for Pod controllers skip](autogen.md#what-generated-rules-skip) owned ReplicaSets, and updates that only scale down, suspend or release a workload. Pods are still checked
  reason: You must be able to repair and delete a workload that violates a policy
  directions: [admits-more, other-object, other-message]
  common: 1
  code: workloads
  subject: Policies for Pods
  policy: rule.controllers
  request: >-
    matched && (m.request.object.kind == 'ReplicaSet' && has(m.request.object.metadata.ownerReferences) ||
    m.request.operation == 'UPDATE' && m.request.object.kind != 'Pod' && m.ours.outcome == 'admitted' &&
    cel.bind(old, m.request.?oldObject.orValue(m.request.object), cel.bind(new, m.ours.object,
    new.spec.?replicas.orValue(1) < old.spec.?replicas.orValue(1) || new.spec.?suspend.orValue(false) && !old.spec.?suspend.orValue(false) ||
    new.metadata.?finalizers != old.metadata.?finalizers || new.metadata.?ownerReferences != old.metadata.?ownerReferences)))
- id: immutable-templates
  about: A mutation for Pods meets an update of a Job or of an existing Pod
  peer: Kyverno mutates those fields too, and the API server then rejects the update
  what: Portcullis leaves a Job's template alone, and also a Pod's spec when only its finalizers or owners change. It never reorders the lists of an existing Pod or Job
  reason: Otherwise the object could never be updated or deleted
  directions: [admits-more, other-object, other-message, kyverno-fails]
  policy: >-
    rule.type == 'mutate' && rule.family != 'native' && ('jobs' in rule.resources && rule.controllers || 'pods' in rule.resources) &&
    (size(rule.operations) == 0 || 'UPDATE' in rule.operations || '*' in rule.operations)
  request: >-
    m.request.operation == 'UPDATE' && (m.request.object.kind == 'Job' && rule.controllers || m.request.object.kind == 'Pod' &&
    ['finalizers', 'ownerReferences'].exists(k, m.ours.object.metadata[?k] != m.request.?oldObject.orValue(m.request.object).metadata[?k]) ||
    m.request.object.kind in ['Pod', 'Job'] && m.kyverno.outcome == 'invalid' && rule.fields.exists(f, f.item && f.path.contains('patchStrategicMerge/')))
- id: native-translation
  about: A [generated native policy](native-generation.md), or `autogen --target native`
  peer: Kyverno drops those settings, and any one condition of an exception is enough
  what: Portcullis keeps `failurePolicy`, selectors, names and operations in the generated policy, and all conditions of an exception must hold
  reason: The generated policy should decide as its source does in the webhook
  advice: Compare the output of `portcullis autogen --target native` with the policy that Kyverno has generated
  directions: [admits-more, denies-more]
  policy: >-
    rule.fields.exists(f, f.value == true && f.path in ['autogen/validatingAdmissionPolicy/enabled', 'autogen/mutatingAdmissionPolicy/enabled',
    'validate/cel/generate'])

- id: autogen-texts
  about: Messages and string literals of a CEL policy
  what: they are unchanged for Pod controllers; Kyverno rewrites `object.spec` in them
  reason: Text is not an access to the object
  directions: [admits-more, denies-more, other-message]
  recorded:
    - id: autogen-texts
      kind: autogen
      data: autogen
      when: {policy.spec: "*object.*"}
      answer: "texts stay"
- id: autogen-workload-metadata
  about: "`metadata.name`, `uid` or `ownerReferences` in a CEL policy for Pods"
  what: for a Pod controller they are the controller's; Kyverno looks for them in the Pod template, which fails
  reason: A template has none
  directions: [admits-more, denies-more, other-object, other-message]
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
  what: for Pod controllers, `object.?spec` and `object['spec']` read the Pod template, so controllers get the verdict of their Pods; Kyverno reads the controller's own spec
  reason: The spelling of an access should not change its meaning
  directions: [admits-more, denies-more, other-message]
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
  what: for Pod controllers it reads the Pod template; Kyverno reads the controller itself
  reason: The spelling of an access should not change its meaning
  directions: [admits-more, denies-more, other-object]
  policy: rule.type == 'mutate' && rule.autogen.missed
  request: matched && m.request.object.kind != 'Pod'
- id: autogen-refused
  about: A CEL expression that only sometimes refers to the Pod
  what: an expression cannot be rewritten for Pod controllers, so only their Pods are checked
  reason: A rewrite would change its meaning. `portcullis autogen` reports such policies
  directions: [admits-more, other-object]
  level: attention
  policy: rule.autogen.refused
  request: m.request.object.kind in ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'Job', 'CronJob']
- id: autogen-patches
  about: A MutatingPolicy for Pods with JSON Patch paths, metadata or variables
  what: it may also mutate the Pod templates of controllers when they are created or changed; Kyverno leaves controllers unchanged, or denies them with an error
  advice: Set `spec.autogen.podControllers.controllers` to `[]` to mutate only Pods
  reason: Kyverno's rewritten mutation fails, or changes the controller itself
  directions: [admits-more, denies-more, other-object, other-message]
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
  what: it also checks Pod controllers; Kyverno registers no webhook for them
  advice: Set `spec.autogen.podControllers.controllers` to `[]` to check only Pods
  reason: Kyverno generates the rules, and runs them once the policy has a match condition
  directions: [denies-more, other-message]
  level: attention
  policy: rule.kind == 'NamespacedValidatingPolicy' && rule.controllers && size(rule.spec.?matchConditions.orValue([])) == 0
  request: blamed && m.request.object.kind != 'Pod' && m.kyverno.outcome == 'admitted'
- id: autogen-exceptions
  about: "`object.spec` in a CEL exception"
  what: for a Pod controller, `object.spec` means its Pod template, unless the condition reads `object.kind` or the template; in Kyverno it is the controller's
  reason: An exception for Pods would fail on each of their controllers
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
  what: its rules for Pod controllers keep `mutate.targets`; Kyverno loses them, and patches the controller itself
  reason: The patch is meant for the targets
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
  about: A classic policy without autogen, with rules for Pods and for a Pod controller
  what: a rule for Pods checks only Pods; Kyverno also applies it to that controller if the rules with its action would get autogen on their own
  reason: Kyverno's status and reports have no such rule either
  directions: [admits-more, other-message]
  policy: >-
    rule.family == 'classic' && rule.type == 'validate' && rule.resources == ['pods'] &&
    rule.document.metadata.?annotations[?'pod-policies.kyverno.io/autogen-controllers'].orValue('') != 'none' &&
    rules.exists(r, r.subject == rule.subject && r.type == 'validate' &&
    r.resources.exists(k, k in ['deployments', 'statefulsets', 'daemonsets', 'replicasets', 'jobs', 'cronjobs']))
  request: "['autogen-', 'autogen-cronjob-'].exists(prefix, said.contains(prefix + rule.name))"
- id: autogen-qualified-kinds
  about: A classic rule for `v1/Pod` beside a rule for `Pod`
  what: it also checks Pod controllers; Kyverno's webhook does that only if both rules validate with the same action
  reason: Kyverno's status and reports have these rules too
  directions: [denies-more, other-message]
  policy: rule.family == 'classic' && rule.type == 'validate' && rule.controllers && !('Pod' in rule.kinds)
  request: "['autogen-', 'autogen-cronjob-'].exists(prefix, said.contains(prefix + rule.name))"
- id: autogen-references
  about: Classic `$( )` references in a message for CronJobs
  what: they resolve; Kyverno rewrites them twice
  reason: They would lead nowhere
  directions: [other-message]
  recorded:
    - id: autogen-references
      kind: autogen
      data: autogen
      when: {policy.spec.rules.*.validate.message: "*$(*pattern/*"}
      answer: "attern/spec/jobTemplate/spec/template/spec/containers/"
- id: workload-skips
  about: An owned ReplicaSet, or an update that only scales down, suspends or releases a workload
  what: "[rules for Pod controllers skip](autogen.md#what-generated-rules-skip) owned ReplicaSets, and updates that only scale down, suspend or release a workload. Pods are still checked"
  reason: A violating workload must stay repairable and deletable
  directions: [admits-more, other-object, other-message]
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
  about: A mutation for Pods on an update of a Job, or of a Pod's finalizers or owners
  what: the immutable fields are left alone; Kyverno mutates them, and the API server rejects the update
  reason: The object could never be updated or deleted
  directions: [admits-more, other-object, other-message]
  policy: >-
    rule.type == 'mutate' && rule.family != 'native' && ('jobs' in rule.resources && rule.controllers || 'pods' in rule.resources) &&
    (size(rule.operations) == 0 || 'UPDATE' in rule.operations || '*' in rule.operations)
  request: >-
    m.request.operation == 'UPDATE' && (m.request.object.kind == 'Job' && rule.controllers || m.request.object.kind == 'Pod' &&
    ['finalizers', 'ownerReferences'].exists(k, m.ours.object.metadata[?k] != m.request.?oldObject.orValue(m.request.object).metadata[?k]))
- id: native-translation
  about: A [generated native policy](native-generation.md), or `autogen --target native`
  what: it keeps `failurePolicy`, selectors, names and operations, and all conditions of an exception must hold; Kyverno drops them, and takes any condition
  reason: It should decide as its source does in the webhook
  directions: [admits-more, denies-more]

- id: autogen-texts
  about: The text `object.spec` inside a string
  peer: Kyverno also replaces the text `object.spec` inside them with the path of the Pod template
  what: When Portcullis adapts a CEL policy for Pods to Deployments and other Pod controllers, it leaves messages and quoted strings unchanged
  reason: A quoted string is only text, and does not read the object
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
  peer: Kyverno looks for these fields in the Pod template, so the policy ends in an error. Version 1.20 has corrected that only for `name`
  what: If a CEL policy for Pods reads `metadata.name`, `uid` or `ownerReferences`, and the object is a Deployment or another Pod controller, Portcullis uses the controller's own values
  reason: A Pod template has no name, UID or owners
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
  about: Other ways to write `object.spec` in CEL for Pods
  peer: Kyverno does not recognise these spellings, and reads the controller's own spec
  what: A CEL policy for Pods may read the spec as `object.?spec`, as `object['spec']` or through a variable, and a classic `validate.cel` rule in the first two ways. For a Deployment or another Pod controller, Portcullis then reads the Pod template, as it does for `object.spec`
  reason: A Deployment should get the same verdict as its Pods, however the expression is written
  advice: Run `portcullis scan` to see which Pod controllers now fail the policy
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
  peer: Kyverno reads the controller's own labels and spec, so one engine may mutate a controller that the other leaves unchanged
  what: A MutatingPolicy for Pods may read `object.metadata.?labels` or `object.?spec`. For a Deployment or another Pod controller, Portcullis reads these fields from the Pod template
  reason: An expression should mean the same with and without `?`
  advice: Run `portcullis apply` on one of your Deployments, and check how its Pod template is mutated
  directions: [admits-more, denies-more, other-object]
  policy: rule.type == 'mutate' && rule.autogen.missed
  request: matched && m.request.object.kind != 'Pod'
- id: autogen-refused
  about: A CEL expression that cannot be adapted to Pod controllers
  peer: Kyverno replaces text in the expression, and applies the result to the controllers
  what: If Portcullis cannot adapt an expression for Pods to the Pod template of a Deployment or another controller, it applies the policy only to Pods. A violating Deployment is then admitted, but its Pods are still checked
  reason: Portcullis does not guess, because a wrongly adapted expression could deny valid Deployments
  advice: Run `portcullis autogen` to see which expression is the cause, and rewrite it to read `object.spec` directly
  directions: [admits-more, other-object]
  level: attention
  policy: rule.autogen.refused
  request: m.request.object.kind in ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'Job', 'CronJob']
- id: autogen-patches
  about: A MutatingPolicy for Pods with JSON Patch paths, metadata, variables or debug containers
  peer: Kyverno either leaves the controller unchanged, or denies it with an error
  what: If a MutatingPolicy for Pods uses a JSON Patch, sets metadata, uses variables or also lists `pods/ephemeralcontainers`, Portcullis can [also mutate the Pod template](reference/evaluation/autogen.md#mutations-of-pod-templates) of a Deployment or another controller
  reason: A policy for Pods should cover Pod templates, however its mutation is written
  advice: To mutate only Pods, set `spec.autogen.podControllers.controllers` to `[]`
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
- id: pod-metadata-in-exceptions
  about: An exception with the annotation `portcullis/pod-metadata`
  peer: Kyverno ignores the annotation, and reads the controller's own labels and annotations
  what: If an exception has the annotation `portcullis/pod-metadata`, Portcullis tests a Deployment or another Pod controller by the [labels and annotations of its Pod template](exceptions.md#pod-controllers)
  reason: An exception for Pods with some label should also cover the Deployment that creates them
  advice: If the exception must also work in Kyverno, give the controller the same labels and annotations as its Pods
  directions: [admits-more, denies-more, other-object, other-message]
  policy: >-
    rule.type == 'exception' && rule.family == 'cel' &&
    rule.document.?metadata.?annotations[?'portcullis/pod-metadata'].orValue('') == 'true'
  request: m.request.object.kind in ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'Job', 'CronJob']
- id: autogen-exceptions
  about: "`object.spec` in an exception for a CEL policy"
  peer: In Kyverno 1.19, `object.spec` is always the controller's own spec. For a ValidatingPolicy in Kyverno 1.20, it is always that of the Pod template
  what: When an exception for a CEL policy is tested on a Deployment or another Pod controller, Portcullis takes `object.spec` to mean the spec of the Pod template. But if the exception's condition also reads `object.kind` or `object.spec.template`, Portcullis assumes that you wrote the condition for controllers. `object.spec` then means the controller's own spec
  reason: An exception that you write for Pods should also cover the Deployment that creates them
  advice: If you mean the controller's own spec, test `object.kind` in the exception's condition
  directions: [admits-more, denies-more, other-object, other-message]
  level: attention
  policy: >-
    rule.type == 'exception' && rule.family == 'cel' && rule.reads.exists(r, r.path == 'object/spec') &&
    !rule.reads.exists(r, r.path in ['object/kind', 'object/spec/template', 'object/spec/jobTemplate']) &&
    (size(rule.exempts) == 0 || related.exists(r, r.controllers && r.subject in rule.exempts))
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
  peer: Kyverno loses the targets for Pod controllers, and patches the controller itself
  what: If a classic rule for Pods has `mutate.targets`, Portcullis also changes those targets when a Deployment or another Pod controller matches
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
  about: A classic policy with one rule for Pods and another for a Pod controller
  peer: Kyverno can extend the rule for Pods if one of the two rules has the action Enforce and the other has Audit, because its webhook handles Enforce rules and Audit rules separately
  what: Suppose that a classic policy has one rule for Pods and another for Deployments. Portcullis does not extend the rule for Pods to Deployments or other Pod controllers
  reason: Kyverno contradicts itself here. Its webhook applies the rule for Pods to Pod controllers, but the policy's status and reports show no such extension. Portcullis follows the status and the reports
  advice: To make the rule for Pods cover Deployments and other controllers, move it into a policy of its own
  directions: [admits-more, other-message]
  policy: >-
    rule.family == 'classic' && rule.type == 'validate' && rule.resources == ['pods'] &&
    rule.document.metadata.?annotations[?'pod-policies.kyverno.io/autogen-controllers'].orValue('') != 'none' &&
    related.exists(r, r.subject == rule.subject && r.type == 'validate' &&
    r.resources.exists(k, k in ['deployments', 'statefulsets', 'daemonsets', 'replicasets', 'jobs', 'cronjobs']))
  request: "['autogen-', 'autogen-cronjob-'].exists(prefix, said.contains(prefix + rule.name))"
- id: autogen-qualified-kinds
  about: A classic rule for `v1/Pod` beside a rule for `Pod`
  peer: Kyverno applies the rule for `v1/Pod` to them only if both rules validate with the same action
  what: If a classic policy has one rule for `Pod` and another for `v1/Pod`, Portcullis applies both to Pod controllers
  reason: Kyverno's status and reports show these generated rules too
  directions: [denies-more, other-message]
  policy: rule.family == 'classic' && rule.type == 'validate' && rule.controllers && !('Pod' in rule.kinds)
  request: "['autogen-', 'autogen-cronjob-'].exists(prefix, said.contains(prefix + rule.name))"
- id: autogen-references
  about: A `$( )` reference in the message of a classic rule, when the object is a CronJob
  peer: For a CronJob, Kyverno rewrites the reference twice, so it leads nowhere
  what: Portcullis fills in a `$( )` reference in the message of a classic rule for Pods, also when the object is a CronJob
  reason: The message should be the same as for a Pod
  directions: [other-message]
  recorded:
    - id: autogen-references
      kind: autogen
      data: autogen
      when: {policy.spec.rules.*.validate.message: "*$(*pattern/*"}
      answer: "attern/spec/jobTemplate/spec/template/spec/containers/"
- id: workload-skips
  about: Requests that a rule for Pods skips
  peer: Kyverno skips neither kind
  what: A rule for Pods also checks Deployments and other Pod controllers, but Portcullis [skips two kinds of requests](autogen.md#what-generated-rules-skip). It skips owned ReplicaSets, such as those of a Deployment. It also skips updates that only scale down, suspend, or change finalizers or owners. The Pods themselves are still checked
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
  about: Mutations of the immutable fields of Jobs and Pods
  peer: Kyverno makes these changes, and the API server then rejects the update because the fields are immutable
  what: Portcullis leaves out three mutations of immutable fields. It does not apply a mutation for Pods to the template of an existing Job. It does not mutate a Pod's spec in an update that changes only finalizers or owners. And it never reorders a list in an existing Pod or Job
  reason: You must be able to update and delete a Job or Pod that is older than the policy
  directions: [admits-more, other-object, other-message, kyverno-fails]
  policy: >-
    rule.type == 'mutate' && rule.family != 'native' && ('jobs' in rule.resources && rule.controllers || 'pods' in rule.resources) &&
    (size(rule.operations) == 0 || 'UPDATE' in rule.operations || '*' in rule.operations)
  request: >-
    m.request.operation == 'UPDATE' && (m.request.object.kind == 'Job' && rule.controllers || m.request.object.kind == 'Pod' &&
    ['finalizers', 'ownerReferences'].exists(k, m.ours.object.metadata[?k] != m.request.?oldObject.orValue(m.request.object).metadata[?k]) ||
    m.request.object.kind in ['Pod', 'Job'] && m.kyverno.outcome == 'invalid' && rule.fields.exists(f, f.item && f.path.contains('patchStrategicMerge/')))
- id: native-translation
  about: A [generated native policy](native-policies.md#generate-one-from-a-kyverno-policy), or `autogen --target native`
  peer: "The native policy that Kyverno generates has `failurePolicy: Fail`, and exempts an object if any one condition of the exception holds. For a classic policy, it also drops the other settings"
  what: When Portcullis [generates a native policy](native-policies.md#generate-one-from-a-kyverno-policy) from yours, the native policy keeps your `failurePolicy`, selectors, resource names and operations. It exempts an object only if all conditions of a PolicyException hold
  reason: The generated policy should decide as your policy does in the webhook
  advice: Compare the output of `portcullis autogen --target native` with the policy that Kyverno has generated
  directions: [admits-more, denies-more]
  policy: >-
    rule.fields.exists(f, f.value == true && f.path in ['autogen/validatingAdmissionPolicy/enabled', 'autogen/mutatingAdmissionPolicy/enabled',
    'validate/cel/generate'])
- id: autogen-nested-loops
  about: A mutation for Pods with a nested `foreach`
  peer: Kyverno damages the Pod template, so the API server rejects the controller
  what: If a classic mutation for Pods has a `foreach` inside another, Portcullis still admits a Deployment or another Pod controller
  reason: A rule for Pods should not make a valid Deployment invalid
  directions: [admits-more, kyverno-fails]
  policy: "'pods' in rule.resources && rule.fields.exists(f, f.path == 'mutate/foreach/foreach')"
  request: m.request.object.kind != 'Pod' && m.kyverno.outcome == 'invalid'
- id: autogen-namespace
  about: "`metadata.namespace` in a classic rule for Pods"
  peer: Kyverno looks for it in the Pod template, which has none. So it denies every Deployment, or takes the default behind `||`
  what: If an expression in a classic rule for Pods reads `metadata.namespace`, and the object is a Deployment or another Pod controller, Portcullis uses the controller's own namespace. Such a mutation changes a Pod template only if the request creates or changes it
  reason: A Pod lives in the namespace of its controller
  advice: Repair the workloads that `portcullis scan` lists. If a default kept the rule off for them, even a change of their labels is now denied
  directions: [admits-more, denies-more, other-object, other-message]
  level: attention
  policy: rule.autogen.readsNamespace
  request: blamed && m.request.object.kind != 'Pod'
  recorded:
    - id: autogen-classic-namespace
      kind: autogen
      data: autogen
      when: {policy.spec.rules: "*bject.metadata.namespace*"}
      answer: "bject.metadata.namespace"

- id: autogen-beside-debugging
  about: A policy for both `pods` and `pods/ephemeralcontainers`
  what: If the only rule of a CEL policy lists `pods` and `pods/ephemeralcontainers`, Portcullis also applies it to Deployments and other Pod controllers. A MutatingPolicy changes their Pod template only when the controller is created, or when the template changes anyway
  peer: Kyverno 1.19 applies such a policy only to Pods. Kyverno 1.20 applies it to their controllers too, and mutates them in every update
  reason: A policy should not stop covering Deployments because it also covers debug containers, and a new label on a Deployment should not start a rollout
  advice: To cover only Pods, set `spec.autogen.podControllers.controllers` to `[]`
  directions: [denies-more, other-object, other-message]
  policy: rule.family == 'cel' && rule.controllers && 'pods/ephemeralcontainers' in rule.kinds
  request: blamed && m.request.object.kind != 'Pod'
- id: ignored-errors
  about: "A validation that ends in an error under `failurePolicy: Ignore`"
  what: "If a validation of a CEL policy with `failurePolicy: Ignore` ends in an error, for example because it reads a missing label, Portcullis admits the request with a warning. It still denies the request if another validation is false, or if an image cannot be read"
  peer: Kyverno 1.19 denies the request after the error, and Kyverno 1.20 admits it
  reason: "`Ignore` asks to admit what cannot be judged, but leaving out a label must not switch off the other checks"
  advice: "If the policy relies on such an error to require a field, test for it with `object.metadata.?labels.team.hasValue()`, which also works if there are no labels at all. Or set `failurePolicy: Fail`, but then an error in a match condition also denies the request"
  directions: [admits-more, denies-more, other-message]
  level: attention
  policy: >-
    rule.family == 'cel' && rule.type in ['validate', 'verifyImages'] && rule.failurePolicy == 'Ignore' &&
    (size(rule.spec.?validationActions.orValue([])) == 0 || 'Deny' in rule.spec.validationActions)
  request: "m.direction != 'denies-more' && m.kyverno.?message.orValue('').contains('Policy ' + rule.policy + ' error: ')"
  recorded:
    - id: ignored-errors
      kind: kyverno-admission
      data: kyverno-admission
      when: {policies.*.kind: ValidatingPolicy, policies.*.spec.failurePolicy: Ignore, expect.status.message: "*Policy * error: *"}
      answer: "warning: Policy "
- id: violation-after-error
  about: "A false validation after an error under `failurePolicy: Ignore`"
  what: "If one validation of a CEL policy with `failurePolicy: Ignore` ends in an error and a later one is false, Portcullis reports the false one. It also reports a false validation whose audit annotation ends in an error"
  peer: Kyverno reports the error
  reason: An error that is ignored must not hide a violation
  directions: [other-message]
  policy: rule.family == 'cel' && rule.type in ['validate', 'verifyImages'] && rule.failurePolicy == 'Ignore'
  request: "[' error: ', ' failed: '].all(word, said.contains('Policy ' + rule.policy + word))"
- id: newest-pod-security
  about: A `podSecurity` rule with the version `latest`
  what: "At the version `latest`, a `podSecurity` rule in Portcullis follows the Pod Security Standards of Kubernetes 1.38. A Pod with `hostUsers: false` may run as root, and under `baseline` it may have an unmasked `/proc`. The sysctls `net.ipv4.tcp_notsent_lowat` and `net.ipv4.tcp_slow_start_after_idle` are allowed"
  peer: "Kyverno 1.19.0 denies all of these, and Kyverno 1.19.2 makes the same allowance for `hostUsers: false`"
  reason: A rule at `latest` should agree with Kubernetes' own Pod Security admission
  advice: "To go on denying these Pods, set `version: v1.32` in the rule"
  directions: [admits-more, other-message]
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.path == 'validate/podSecurity/level') &&
    !rule.fields.exists(f, f.path == 'validate/podSecurity/version' && type(f.value) == string && f.value.matches('^v1[.]([12]?[0-9]|3[0-4])$'))
  request: matched && m.request.object.?spec.?hostUsers.orValue(true) == false
- id: pod-security-cgroups
  about: A `podSecurity` rule and a container's cgroup settings
  what: "At every version, a `podSecurity` rule in Portcullis denies a container with `hostCgroupNamespace: true`, unless you exclude the control `Host Namespaces`. Under `restricted`, it also denies a `securityContext.cgroupOptions.mountMode` other than `ReadOnly`, and no control name excludes that. Both fields are alpha in Kubernetes 1.38"
  peer: Kyverno 1.19 does not know these fields, and admits the Pod
  reason: Kubernetes' own Pod Security admission denies such a Pod at every version
  directions: [denies-more]
- id: cron-weekday
  about: The weekday in the result of `time_to_cron` and `time.toCron`
  what: The functions `time_to_cron` and `time.toCron` write `*` as the weekday of a schedule in Portcullis, as in `0 10 30 3 *`
  peer: Kyverno 1.19 writes the number of the weekday, and Kyverno 1.20 has corrected that in `time_to_cron`
  reason: Cron runs when either the day or the weekday fits, so a cleanup policy with such a schedule could delete weeks too early
  advice: Replace the weekday with `*` in the schedules that were already generated. If a policy reads the weekday from the result, `portcullis check` shows what to write instead
  directions: [admits-more, denies-more, other-object]
  policy: "'time_to_cron' in rule.calls || 'time.tocron' in rule.calls"
  request: matched && m.direction == 'other-object'
  recorded:
    - id: cron-weekday
      kind: jmespath
      data: jmespath-kyverno
      when: {expression: "*time_to_cron(*"}
      answer: ' *"'
    - id: cel-cron-weekday
      kind: cel
      data: cel-kyverno
      when: {expr: "*time.toCron(*"}
      answer: ' *"'
- id: template-namespace
  about: A custom workload whose Pod template names another namespace
  what: When a policy for Pods checks a custom workload, such as a Rollout, Portcullis judges its Pod template in the workload's namespace, whatever namespace the template names
  peer: Kyverno 1.20 does so too, but its earlier code for custom workloads believes the template
  reason: Otherwise a workload could name a namespace that the policy exempts
  directions: [admits-more, denies-more]
  policy: >-
    rule.type in ['validate', 'verifyImages'] && rule.controllers &&
    rule.fields.exists(f, f.path == 'autogen/podControllers/controllers' && type(f.value) == string && f.value.contains('.'))
- id: templates-without-images
  about: A custom workload whose Pod template has a container without an image
  what: When a policy for Pods checks a custom workload, Portcullis also checks a Pod template in which a container has no image. If an expression ends in an error there, it skips the template, and checks only the Pods
  peer: Kyverno 1.19 and 1.20 do not take that for a template. They ignore it beside another one, and deny a workload that has no other
  reason: Operators such as Flink's fill in the image, and the template can still ask for `hostNetwork`
  advice: Write the fields that your policies require, such as limits, into the template, even if the operator would add them
  directions: [admits-more, denies-more, other-message]
  policy: >-
    rule.type in ['validate', 'verifyImages'] && rule.controllers &&
    rule.fields.exists(f, f.path == 'autogen/podControllers/controllers' && type(f.value) == string && f.value.contains('.'))
- id: template-name
  about: A custom workload whose Pod template has a name
  what: When a policy for Pods checks a custom workload, the policy and its exceptions in Portcullis see the workload's `name` and `generateName`, whatever the Pod template sets. They still see the template's labels
  peer: Kyverno 1.19 and 1.20 use the template's name if it has one
  reason: Otherwise a workload could use the exception of another one by putting that name into its template
  advice: In an exception, name the workload and not its template
  directions: [admits-more, denies-more]
  policy: >-
    rule.family == 'cel' && rule.reads.exists(r, r.path.matches('^(request/name|(object|oldObject)/metadata/(name|generateName))$')) &&
    (rule.type == 'exception' ? related : [rule]).exists(p, p.type in ['validate', 'verifyImages'] && p.controllers &&
    p.fields.exists(f, f.path == 'autogen/podControllers/controllers' && type(f.value) == string && f.value.contains('.')))
- id: extractor-filters
  about: An image extractor with a `filter`
  what: If an image extractor has a `filter`, Portcullis verifies only the list items whose `key` field equals it
  peer: Kyverno does so since 1.19.2, and does not know the field before that
  reason: The other items of such a list, such as the parameters of a Tekton task, are not images
  advice: Remove the `filter` to verify all items
  directions: [admits-more]
  policy: rule.fields.exists(f, f.key == 'filter' && f.path.startsWith('imageExtractors/'))
- id: wildcards-in-extensions
  about: A wildcard in the `additionalExtensions` of an ImageValidatingPolicy
  what: In the `additionalExtensions` of a keyless attestor, Portcullis reads `*` and `?` as wildcards, so `acme/*` accepts each repository of `acme`
  peer: In an ImageValidatingPolicy, Kyverno compares the value literally since 1.19.2, and does not check it before that
  reason: The field means the same as in a classic rule
  advice: Write the exact value if the policy must also work in Kyverno
  directions: [admits-more, denies-more]
  policy: >-
    rule.fields.exists(f, f.path.startsWith('attestors/cosign/keyless/additionalExtensions/') && type(f.value) == string && f.value.matches('[*?]'))
- id: reasons-of-attestors
  about: The reason in the denial of an ImageValidatingPolicy
  what: When an ImageValidatingPolicy denies an image, Portcullis adds why each attestor refused it, such as `no signatures found`. Reports have that text in the property `verificationErrors`
  peer: Kyverno 1.19 shows only the policy's message, and Kyverno 1.20 adds the reason in its own words
  reason: The policy's message cannot say whether the signature is missing or is by somebody else
  directions: [other-message]
- id: config-beside-platforms
  about: The metadata of an image for several platforms
  what: For an image with several platforms, `config` and `manifest` in Portcullis belong to the linux/amd64 image, or else to the first platform. The list `platforms` has every image, also those of nested indexes, and `platformsOmitted` is never set
  peer: Kyverno 1.19 and 1.20.0 have no `platforms`, and report an error for an index without linux/amd64. Kyverno 1.20.1 has no `config` for such an image, and leaves out a list of more than 32 platforms
  reason: A policy that reads `config` should go on working on most public images, and an image should not be able to hide a platform
  advice: To check every platform in a CEL policy, read `image.GetMetadata(p.reference)` for each item `p` of `platforms`. A classic rule sees only one platform
  directions: [admits-more, denies-more, other-message]
  policy: >-
    rule.calls.exists(c, c in ['image.getmetadata', 'getimagedata']) ||
    rule.family == 'classic' && rule.fields.exists(f, f.key == 'imageRegistry')
- id: mutations-run-once
  about: A MutatingPolicy for containers, and a later webhook that adds one
  what: "Portcullis runs a MutatingPolicy once, unless it has `reinvocationPolicy: IfNeeded`. So the policy does not mutate a sidecar that a later webhook adds"
  peer: Kyverno 1.19 also runs it once. Kyverno 1.20 runs every MutatingPolicy again after a later webhook has changed the object
  reason: The default of `reinvocationPolicy` is `Never`, and a JSON Patch that runs twice can add an item twice
  advice: "If you come from Kyverno 1.20, and the policy must cover such sidecars, set `reinvocationPolicy: IfNeeded`"
  directions: [other-object]
  policy: >-
    rule.family == 'cel' && rule.type == 'mutate' && rule.spec.?reinvocationPolicy.orValue('') != 'IfNeeded' &&
    rule.reads.exists(r, r.path.matches('^object/spec/(containers|initContainers)'))
- id: exceptions-for-controllers
  about: An exception that reads the spec of a Deployment or another Pod controller
  what: If an exception for a policy about Pods reads `object.spec`, and also `object.kind` or `object.spec.template`, Portcullis evaluates it as written. So `has(object.spec.template.spec.hostPID)` can exempt a Deployment
  peer: Kyverno 1.19 does so too. For a ValidatingPolicy, Kyverno 1.20 puts the path of the Pod template into the condition once more, so the condition is false or ends in an error
  reason: The exception's author has already written the condition for controllers
  advice: If you come from Kyverno 1.20, check that you still want this exception, because it may have exempted no controller there
  directions: [admits-more]
  policy: >-
    rule.type == 'exception' && rule.family == 'cel' && rule.reads.exists(r, r.path == 'object/spec') &&
    rule.reads.exists(r, r.path in ['object/kind', 'object/spec/template', 'object/spec/jobTemplate']) &&
    related.exists(r, r.controllers && r.kind.endsWith('ValidatingPolicy') && r.subject in rule.exempts)

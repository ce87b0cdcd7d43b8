- id: numbers-by-value
  about: A condition that compares numbers
  what: they compare by value; in Kyverno it depends on their origin and the rule's position, so that 1000680000 is not always in `[1000680000]`
  reason: Kyverno is wrong in both directions
  directions: [admits-more, denies-more, other-object, other-message]
  policy: >-
    rule.family == 'classic' && rule.reads.exists(r, r.operand && r.whole &&
    r.path.matches('(?i)(port|replicas|User|Group|Groups|Seconds)$')) || rule.family == 'classic' &&
    rule.fields.exists(f, f.path.matches('conditions/(any/|all/)?value$') && type(f.value) in [int, double] && f.value >= 1000000)
  request: blamed
  recorded:
    - id: condition-numbers
      kind: conditions
      data: kyverno-conditions
      when: {key: "???????*", value: ["*00*"]}
      answer: ["holds", "does not hold"]
    - id: condition-numbers-of-requests
      kind: conditions
      data: kyverno-conditions
      when: {conditions.**.key: "*{{*", conditions.**.value: ["*00000*", "{*"]}
      answer: ["holds", "does not hold"]
    - id: condition-numbers-in-maps
      kind: conditions
      data: kyverno-conditions
      when: {operator: "NotEquals", key: "{*", value: "{*"}
      answer: "does not hold"
    - id: numbers-compare-by-value
      kind: kyverno-admission
      data: kyverno-admission
      when:
        policies.**.rules.**: ["*{{*`?*`*", "*{{*elementIndex*", "{{ request.object.spec.*"]
        notTarget: "numbers compare by value*"
      answer: ["says ", "does not refuse"]
    - id: mutations-compare-numbers-by-value
      kind: kyverno-admission
      data: kyverno-admission
      when: {policies.**.patchStrategicMerge.**: "*{{*`?*`*"}
      answer: '"true-true"'
- id: long-numbers
  about: Long numbers in JMESPath
  what: they keep all digits; Kyverno rounds them to 32-bit or 64-bit floats
  reason: 123456789 would become 123456790
  directions: [admits-more, denies-more, other-object]
  recorded:
    - id: jmespath-integers
      kind: jmespath
      data: jmespath-kyverno
      when: {expression: "*parse_json(*"}
      answer: "9007199254740993"
    - id: jmespath-digits
      kind: jmespath
      data: jmespath-kyverno
      when: {expression: ["*regex_replace_all*", "object_from_lists(*"]}
      answer: "789"
    - id: jmespath-digits-in-patterns
      kind: jmespath
      data: jmespath-kyverno
      when: {expression: "pattern_match(*"}
      answer: "true"
- id: element-index
  about: "`elementIndex` in a comparison or function"
  what: "`elementIndex` is an ordinary number; in Kyverno it equals no literal, and functions reject it"
  reason: It is a number
  directions: [admits-more, denies-more, other-object]
  level: attention
  policy: rule.reads.exists(r, r.path == 'elementIndex' && (r.operand || r.at.matches('conditions/(any/|all/)?key$')))
  request: blamed
  recorded:
    - id: golden-element-index
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.key: ["*elementIndex ==*", "*(elementIndex*"]}
      answer: "fail (validation failure: first)"
- id: not-in-its-only-member
  about: '`["a"] NotIn "a"`, or `AnyNotIn` with a negative range'
  what: the operators are the negations of `In` and `AnyIn`; in Kyverno both can hold
  reason: Kyverno's operators contradict each other
  directions: [admits-more, denies-more]
  recorded:
    - id: not-in-its-only-member
      kind: conditions
      data: kyverno-conditions
      when: {operator: "NotIn", key: '["*"]'}
      answer: "does not hold"
- id: sets-of-one
  about: A set operator with a value like `"5"` or `"true"`
  what: the value is a set with one string; in Kyverno neither `AnyIn` nor `AnyNotIn` holds
  reason: Kyverno's operators contradict each other
  directions: [admits-more, denies-more, other-object, other-message]
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.item && type(f.value) == map && type(f.value.?operator.orValue(0)) == string &&
    f.value.operator.endsWith('In') && type(f.value.?value.orValue(0)) == string && f.value.value.matches('^(-?[0-9.]+|true|false|[{][{].*)$'))
  request: blamed
  recorded:
    - id: golden-texts-are-sets-of-one
      kind: kyverno-golden
      data: kyverno-golden
      when:
        policies.**.operator: ["*NotIn"]
        policies.**.value: ["0*", "1*", "2*", "3*", "4*", "5*", "6*", "7*", "8*", "9*", "true", "false"]
      answer: ["fail (", "skip (preconditions not met"]
- id: jmespath-panics
  about: "`contains` with objects or lists, `merge` with non-objects, `[:::]`, `@(a)` or `'\\\\'`"
  what: they follow standard JMESPath; Kyverno panics or misreads them
  reason: An expression is evaluated as written
  directions: [admits-more, denies-more]
  recorded:
    - id: jmespath-panics
      kind: jmespath
      data: jmespath-kyverno
      when: {expression: "*contains(*", error: panic}
      answer: "true"
- id: sorted-keys
  about: "`.*`, `keys` and `values`"
  what: they give each field once, sorted by key; Kyverno's order is random, and its `.*` adds nulls
  reason: Results are repeatable
  directions: [admits-more, denies-more, other-object, other-message]
  recorded:
    - id: jmespath-values
      kind: jmespath
      data: jmespath-kyverno
      when: {expression: "*.to_string(@)*"}
      answer: "["
    - id: keys-are-sorted
      kind: kyverno-admission
      data: kyverno-admission
      when: {policies.**.message: "*{{*keys(*"}
      answer: 'keys=[\"clusterRoles\"'
- id: empty-average
  about: "`avg` of an empty list"
  what: it is null; Kyverno has an error
  reason: As in standard JMESPath
  directions: [admits-more]
  recorded:
    - id: jmespath-average
      kind: jmespath
      data: jmespath-kyverno
      when: {expression: "avg(*", error: marshal}
      answer: "null"
- id: empty-sum
  about: "`sum` of an empty list"
  what: it is an error; standard JMESPath returns 0
  reason: As in Kyverno
  directions: [denies-more]
  recorded:
    - id: jmespath-sum-of-nothing
      kind: jmespath
      data: jmespath
      when: {expression: "sum(`[]`)"}
      answer: "at least one element in the array is required"
- id: negative-rounding
  about: "`round` to a negative precision"
  what: the error is a sentence; Kyverno's is garbled
  reason: It should be readable
  directions: [other-message]
  recorded:
    - id: jmespath-round
      kind: jmespath
      data: jmespath-kyverno
      when: {errorMessage: "*MISSING*"}
      answer: "argument is out of bounds"
- id: invalid-versions
  about: "`semver_compare` with an invalid version"
  what: "`semver_compare` is an error for a version such as `latest` or `1.2`, and `failurePolicy` decides; Kyverno takes it for 0.0.0"
  reason: It would lie in every range without a lower end
  directions: [admits-more, denies-more, other-object, other-message]
  level: attention
  policy: "'semver_compare' in rule.calls"
  request: >-
    matched && (said.contains('is not a semantic version') || blamed && rule.fields.exists(f, f.key == 'variable' && has(f.value.default)))
  recorded:
    - id: jmespath-versions-that-are-none
      kind: jmespath
      data: jmespath-kyverno
      when: {expression: "*semver_compare(*"}
      answer: "is not a semantic version: "
- id: external-urls
  about: "`is_external_url` with a host name"
  what: "`is_external_url` resolves no host names, so it fails for them, and `failurePolicy` decides"
  reason: A request should not cause DNS queries
  directions: [admits-more, denies-more]
  level: attention
  policy: "'is_external_url' in rule.calls"
  request: blamed
- id: utc
  about: "`time_now`"
  what: it is in UTC; Kyverno uses the local zone
  reason: Results do not depend on the machine
  directions: [other-object, other-message]

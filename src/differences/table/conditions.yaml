- id: numbers-by-value
  about: A condition that compares numbers
  peer: Kyverno sometimes finds that 1000680000 is not in `[1000680000]`, so a rule that allows this user ID can deny a Pod there
  what: Portcullis compares numbers by value
  reason: In Kyverno the result depends on where a number comes from, and on the position of the rule
  directions: [admits-more, denies-more, other-object, other-message]
  common: 6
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
  about: A JMESPath function that parses a long number or turns it into text
  peer: Kyverno rounds it to a 32-bit or 64-bit float, so 123456789 can become 123456790
  what: Portcullis keeps all digits of a number
  reason: A rounded user ID or port is a different one
  advice: Remove any workaround for the rounding
  directions: [admits-more, denies-more, other-object]
  policy: >-
    rule.family == 'classic' && (rule.calls.exists(c, c in ['parse_json', 'parse_yaml', 'to_number']) || rule.calls.exists(c,
    c.matches('^(regex_|pattern_match|object_from_lists|to_string|add|subtract|multiply|divide|modulo|sum)')) && rule.reads.exists(r, r.operand && r.whole
    && !r.path.contains('/metadata/') && !r.path.matches('(?i)(image|name|namespace|host|path)$')))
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
  peer: In Kyverno it equals no literal, and functions reject it
  what: In Portcullis, `elementIndex` is an ordinary number
  reason: Authors expect it to compare like one
  advice: Test the rule, because the comparison now takes effect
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
  about: "`NotIn` with a single string as its value, or `AnyNotIn` with a negative range such as `1!-5`"
  peer: In Kyverno, `["a"] In "a"` and `["a"] NotIn "a"` both hold
  what: In Portcullis, `NotIn` and `AnyNotIn` are false for a member of the set
  reason: Kyverno's operators contradict each other
  advice: Write the value as a list, and use `AnyNotIn` or `AllNotIn`
  directions: [admits-more, denies-more]
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.item && type(f.value) == map && type(f.value.?value.orValue(0)) == string &&
    (f.value.?operator.orValue('') == 'NotIn' || f.value.?operator.orValue('') == 'AnyNotIn' && f.value.value.contains('!-')))
  recorded:
    - id: not-in-its-only-member
      kind: conditions
      data: kyverno-conditions
      when: {operator: "NotIn", key: '["*"]'}
      answer: "does not hold"
- id: sets-of-one
  about: A set operator such as `AnyIn` whose value is a string like `"5"` or `"true"`
  peer: In Kyverno, neither `AnyIn` nor `AnyNotIn` holds for such a value
  what: Portcullis takes a value like `"5"` or `"true"` for a set with that one string
  reason: Kyverno's operators contradict each other
  advice: If the value can be such a string, write it as a list
  directions: [admits-more, denies-more, other-object, other-message]
  common: 3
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
  about: "`contains` with objects or lists, `merge` with other values than objects, or one of `[:::]`, `@(a)` and `'\\\\'`"
  peer: Kyverno crashes on these expressions, or misreads them
  what: Portcullis follows standard JMESPath
  reason: An expression should be evaluated as written
  directions: [admits-more, denies-more, kyverno-fails]
  undetected: It depends on the values that the expression meets
  recorded:
    - id: jmespath-panics
      kind: jmespath
      data: jmespath-kyverno
      when: {expression: "*contains(*", error: panic}
      answer: "true"
- id: sorted-keys
  about: "`.*`, `keys` and `values` in JMESPath"
  peer: Kyverno's order is random, and its `.*` can add nulls
  what: Portcullis gives each field of a map once, sorted by key
  reason: The same request should get the same result
  advice: Check the rule if it picks an item by position, or counts the items
  directions: [admits-more, denies-more, other-object, other-message]
  policy: rule.family == 'classic' && (rule.calls.exists(c, c in ['keys', 'values']) || rule.fields.exists(f, 'values' in f.forms))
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
  about: "`avg` or `sum` of an empty list"
  peer: Kyverno reports an error for both
  what: In Portcullis, `avg` of an empty list is null. Only `sum` is an error, where standard JMESPath gives 0
  reason: Standard JMESPath gives null for that average
  directions: [admits-more, kyverno-fails]
  policy: rule.family == 'classic' && 'avg' in rule.calls
  recorded:
    - id: jmespath-average
      kind: jmespath
      data: jmespath-kyverno
      when: {expression: "avg(*", error: marshal}
      answer: "null"
    - id: jmespath-sum-of-nothing
      kind: jmespath
      data: jmespath
      when: {expression: "sum(`[]`)"}
      answer: "at least one element in the array is required"
- id: negative-rounding
  about: "`round` to a negative precision"
  peer: Kyverno's error message is garbled
  what: Portcullis's error says that the argument is out of bounds
  reason: An error should be readable
  directions: [other-message]
  recorded:
    - id: jmespath-round
      kind: jmespath
      data: jmespath-kyverno
      when: {errorMessage: "*MISSING*"}
      answer: "argument is out of bounds"
- id: invalid-versions
  about: "`semver_compare` with an invalid version"
  peer: Kyverno takes such a version for 0.0.0
  what: "`semver_compare` is an error for a version such as `latest` or `1.2`, so `failurePolicy` decides"
  reason: Version 0.0.0 lies in every range without a lower end, which hides the mistake
  advice: Test the version with `regex_match` first, or give the variable a `default`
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
  peer: Kyverno looks the name up in DNS
  what: In Portcullis, `is_external_url` is an error for a host name, so `failurePolicy` decides
  reason: A request should not cause DNS queries
  advice: Compare the host with a list of allowed names instead
  directions: [admits-more, denies-more]
  level: attention
  policy: "'is_external_url' in rule.calls"
  request: blamed
- id: utc
  about: The time zone of `time_now`
  peer: Kyverno uses the local time zone of its container
  what: Portcullis uses UTC
  reason: Results should not depend on the machine
  directions: [other-object, other-message]

- id: numbers-by-value
  about: A condition that compares numbers
  peer: Kyverno sometimes does not. For example, it can find that the user ID 1000680000 is not in the list `[1000680000]`, and so deny a Pod that the rule allows
  what: In the conditions of a classic rule, Portcullis treats two numbers as equal whenever they have the same value
  reason: A comparison should not depend on where a number comes from, or on the rule's position in the policy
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
  peer: Kyverno can round the number, so that 123456789 becomes 123456790
  what: When a JMESPath function parses a long number or turns one into text, Portcullis keeps all its digits
  reason: Rounding would turn a user ID or a port into a different one
  advice: If your policy works around Kyverno's rounding, remove the workaround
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
  peer: In Kyverno, such a comparison with `==` is always false, and functions such as `add` reject `elementIndex`
  what: In Portcullis, the `elementIndex` of a `foreach` is an ordinary number, so a JMESPath expression can compare it with 0 to find the first item
  reason: The author of the policy expects an index to be a number
  advice: Test the rule, because a comparison that was always false can now be true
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
  about: "`NotIn` with a single string, or `AnyNotIn` with a range that starts below zero"
  peer: In Kyverno, both `NotIn` and `In` are true for that key `["a"]`. Kyverno also misreads the range `-5-5`, because of its leading minus sign
  what: In Portcullis, `NotIn` is false for the key `["a"]` and the value `"a"`, because the key is in that value. Likewise, `AnyNotIn` is false for the key `[3]` and the range `-5-5`, which means -5 to 5
  reason: An operator and its opposite should not both be true
  advice: Write the value as a list of the members, and use the operator `AnyNotIn` or `AllNotIn`
  directions: [admits-more, denies-more]
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.item && type(f.value) == map && type(f.value.?value.orValue(0)) == string &&
    (f.value.?operator.orValue('') == 'NotIn' || f.value.?operator.orValue('') == 'AnyNotIn' && f.value.value.startsWith('-')))
  recorded:
    - id: not-in-its-only-member
      kind: conditions
      data: kyverno-conditions
      when: {operator: "NotIn", key: '["*"]'}
      answer: "does not hold"
- id: sets-of-one
  about: A set operator such as `AnyIn` whose value is a string like `"5"` or `"true"`
  peer: In Kyverno, both `AnyIn` and `AnyNotIn` are false for such a value, whatever the key is
  what: If the `value` of a condition with `AnyIn` or a similar operator is a string that looks like a number or a boolean, such as `"5"`, Portcullis treats it as the list `["5"]`
  reason: An operator and its opposite should not both be false
  advice: If the value can be such a string, write it as a list, which both engines read in the same way
  directions: [admits-more, denies-more, other-object, other-message]
  common: 3
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.item && type(f.value) == map && type(f.value.?operator.orValue(0)) == string &&
    f.value.operator.endsWith('In') && type(f.value.?value.orValue(0)) == string && f.value.value.matches('^(-?[0-9.]+|true|false|[{][{].*)$'))
  request: >-
    blamed && conditions.exists(c, c.operator.endsWith('In') && type(c.value) == string && c.value.matches('^(-?[0-9]+([.][0-9]+)?([eE][-+]?[0-9]+)?|true|false)$'))
  recorded:
    - id: golden-texts-are-sets-of-one
      kind: kyverno-golden
      data: kyverno-golden
      when:
        policies.**.operator: ["*NotIn"]
        policies.**.value: ["0*", "1*", "2*", "3*", "4*", "5*", "6*", "7*", "8*", "9*", "true", "false"]
      answer: ["fail (", "skip (preconditions not met"]
- id: jmespath-panics
  about: JMESPath expressions on which Kyverno crashes
  peer: Kyverno crashes on these expressions, or misreads them
  what: Portcullis evaluates some JMESPath expressions as the standard says, where Kyverno does not. They are a `contains` that compares objects or lists, a `merge` with an argument that is not an object, and the unusual syntax `[:::]`, `@(a)` and `'\\'`
  reason: An expression should be evaluated as written
  directions: [admits-more, denies-more, kyverno-fails]
  policy: >-
    rule.family == 'classic' && rule.calls.exists(c, c in ['contains', 'merge'])
  undetected: The command lists the policies that call `contains` or `merge`, but cannot know which values those functions will get. It does not look for the unusual syntax
  recorded:
    - id: jmespath-panics
      kind: jmespath
      data: jmespath-kyverno
      when: {expression: "*contains(*", error: panic}
      answer: "true"
- id: sorted-keys
  about: "`.*`, `keys` and `values` in JMESPath"
  peer: Kyverno gives them in a random order, and its `.*` can add nulls to the list
  what: When a JMESPath expression lists the fields of a map with `.*`, `keys` or `values`, Portcullis gives each field once, sorted by key
  reason: The same request should get the same result
  advice: If your rule picks one of those fields by position, or counts them, test that it still gives the right result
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
  peer: Kyverno reports an error. The `sum` of an empty list is an error in both engines, although standard JMESPath gives 0
  what: In Portcullis, the JMESPath function `avg` gives null for an empty list
  reason: Standard JMESPath gives null for the average of an empty list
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
  what: If `round` gets a negative precision, Portcullis's error says that the argument is out of bounds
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
  peer: Kyverno treats an invalid version as 0.0.0
  what: "`semver_compare` is an error in Portcullis if it gets an invalid version, such as `latest` or `1.2`. The policy's `failurePolicy` then decides"
  reason: If `latest` counted as 0.0.0, it would satisfy a range such as `<2.0.0`, and you would not notice the mistake
  advice: Check with `regex_match` that the version is valid before you compare it, or give its `context` variable a `default`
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
  what: In Portcullis, `is_external_url` ends in an error if it would have to resolve a host name. The policy's `failurePolicy` then decides
  reason: The content of a request should not make Portcullis send DNS queries
  advice: Instead of calling `is_external_url`, compare the URL's host with a list of allowed names
  directions: [admits-more, denies-more]
  level: attention
  policy: "'is_external_url' in rule.calls"
  request: blamed
- id: utc
  about: The time zone of `time_now`
  peer: Kyverno uses the local time zone of its container
  what: In Portcullis, `time_now` gives the time in UTC
  reason: Results should not depend on the machine
  directions: [other-object, other-message]
- id: wildcards-in-requests
  about: A `*` or `?` in the request, under `deny` with `AnyNotIn` or `AllNotIn`
  peer: Kyverno takes it for a wildcard, so a Pod that drops the capability `*` counts as dropping `ALL`
  what: Under `deny` with `AnyNotIn` or `AllNotIn`, a `*` or `?` from the request is [plain text](classic-policies.md#wildcards-in-the-request) in Portcullis
  reason: Otherwise a user could write `*` to be on any list of allowed values
  advice: Add the wildcard values that you allow, such as the host `*.example.com`, to the rule's list
  directions: [denies-more, other-message]
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.key == 'operator' && f.path.contains('deny/conditions') &&
    type(f.value) == string && f.value.lowerAscii() in ['anynotin', 'allnotin'])
  request: said.contains('is no wildcard here')

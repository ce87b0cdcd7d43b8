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
  about: A `*` or `?` in the request, where a match would excuse it
  peer: Kyverno takes it for a wildcard, so a Pod that drops the capability `*` counts as dropping `ALL`. From 1.19.3, it takes none in a `key` for one
  what: A `*` or `?` from the request is [plain text](classic-policies.md#wildcards-in-the-request) in Portcullis wherever a match would excuse the request. That is under `NotEquals` and the `NotIn` operators in a rule that validates or verifies images, and under `Equals` and the `In` operators in an exception or in the conditions of an attestation
  reason: Otherwise a user could write `*` to be on any list of allowed values
  advice: Add the wildcard values that you allow, such as the host `*.example.com`, to the rule's list
  directions: [denies-more, other-object, other-message]
  policy: "'plainText' in rule.readings"
  request: said.contains('is no wildcard here')
- id: wildcards-match-digits
  about: A wildcard under `Equals` or `NotEquals`, and a key that looks like a number
  peer: Kyverno tries no wildcard if the key is a number or a quantity, so the label `1` does not equal `?*`
  what: Under `Equals` and `NotEquals`, a wildcard also matches a text that looks like a number or a quantity in Portcullis. So the tag `1.20` equals `1.*`
  reason: A rule that protects a label should not depend on whether its value has letters
  advice: Test the rule with such a value. **A cleanup policy can now delete an object that has one**, as it says
  directions: [admits-more, denies-more, other-object, other-message]
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.item && type(f.value) == map && type(f.value.?operator.orValue(0)) == string &&
    f.value.operator.matches('(?i)^(Not)?Equals?$') && type(f.value.?value.orValue(0)) == string &&
    f.value.value.matches('^[-+.0-9eEinumkKMGTP]*[*?][-+.0-9eEinumkKMGTP*?]*$'))
  undetected: The command finds the wildcards that are written in a condition's `value`, but not those that a variable gives
  request: blamed
  recorded:
    - id: wildcards-match-digits
      kind: conditions
      data: kyverno-conditions
      when: {operator: ["Equals", "NotEquals"], key: ["0*", "1*", "2*", "3*", "4*", "5*", "6*", "7*", "8*", "9*"]}
      answer: ["holds", "does not hold"]
- id: lists-of-numbers
  about: A set operator whose value is a text such as `[80, 443]`
  peer: In Kyverno, no set operator holds of such a text, so that list allows port 22 under `AnyNotIn`
  what: If the `value` of a condition with `AnyIn` or a similar operator is the text of a JSON list with numbers or booleans, such as `[80, 443]` in a ConfigMap, Portcullis reads it as that list
  reason: An operator and its opposite should not both be false
  advice: Look for such lists in your ConfigMaps, because the rules that read them now take effect
  directions: [admits-more, denies-more, other-object, other-message]
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.item && type(f.value) == map && type(f.value.?operator.orValue(0)) == string &&
    f.value.operator.endsWith('In') && type(f.value.?value.orValue(0)) == string &&
    (f.value.value.matches(r'^\s*\[(.*,)?\s*(-?[0-9]|true|false)') || size(rule.lookups) != 0 && f.value.value.startsWith('{{')))
  undetected: The command lists the rules that have such a text or look their list up, but does not read ConfigMaps or the annotations of objects
  request: >-
    blamed && conditions.exists(c, c.operator.endsWith('In') && type(c.value) == string && c.value.matches(r'^\s*\[(.*,)?\s*(-?[0-9]|true|false)'))
- id: emptied-lists
  about: A list in a ConfigMap that has no data, or that cannot be read
  peer: In Kyverno, the condition is then false, so an emptied list of allowed values allows everything, and an emptied list of exempt namespaces exempts them all
  what: In a rule that validates or verifies images, a ConfigMap's list [counts as empty](classic-policies.md#emptied-lists) under `AnyNotIn`, `AllNotIn` and `NotIn` in Portcullis if the ConfigMap has no data, or if the text is no list, such as a JSON map
  reason: Removing the last entry of a list should not switch the rule off
  advice: Make sure that the ConfigMap has the list. To allow everything while it has no data, write `|| '*'`
  directions: [denies-more, other-message]
  policy: "'storedList' in rule.readings"
  request: said.contains('is missing or unreadable, so nothing is on it')
- id: unreadable-limits
  about: A text that cannot be compared with a duration or a size
  peer: In Kyverno, the comparison is false, so `30d` is within a limit of `8h`, and `500GB` within one of `10Gi`
  what: In a rule that validates or verifies images, a comparison with a constant duration or size [holds](classic-policies.md#unreadable-limits) in Portcullis if the request's text cannot be compared with it, such as `30d` with `8h`
  reason: A value should not pass a limit because of its unit
  advice: Write durations in `h`, `m` or `s`, and sizes as Kubernetes does. Even `1d` now breaks a limit of `48h`
  directions: [denies-more, other-message]
  policy: "'limit' in rule.readings"
  request: said.contains('cannot be compared with')
- id: item-errors
  about: A JMESPath function that fails for one item of a list, before `[]` or a filter
  peer: In Kyverno, the whole list becomes null, so one item can hide all others
  what: If a function fails for one item of a list, and `[]` or a filter hides that error, Portcullis drops only that item. So `env[?contains(value, 'KEY')][]` still finds a key beside a variable that has no `value`
  reason: One item should not hide the violation of another
  advice: Test the rule with a list in which only some items have the field. **A cleanup policy also sees the other items now**
  directions: [admits-more, denies-more, other-object, other-message]
  policy: rule.family == 'classic' && rule.fields.exists(f, 'itemErrors' in f.forms)
  request: blamed
- id: wildcard-keys
  about: A wildcard in the key of a pattern's label or annotation
  peer: Kyverno checks only one of them, so the library's AppArmor policy admits an unconfined second container
  what: Outside a condition, a key such as `=(team-*)` checks every label or annotation that it matches in Portcullis
  reason: One annotation should not hide the violation of another
  advice: Repair the objects that `portcullis scan` lists, or narrow the key. For example, `pod-security.kubernetes.io/*` also matches `enforce-version`
  directions: [denies-more, other-message]
  level: attention
  policy: "'wildcardKey' in rule.readings"
  request: blamed
  recorded:
    - id: wildcard-keys
      kind: patterns
      data: kyverno-patterns
      when: {pattern.metadata.annotations: '*"a*":*', match.outcome: pass}
      answer: at path /metadata/annotations/
- id: label-variables
  about: A variable that gives the pattern of a label or annotation something other than a string
  peer: Kyverno does not check that label at all
  what: If a variable gives the pattern of a label or annotation a number, a boolean or null, Portcullis compares the label with that value as text. Null gives the empty text
  reason: A check should not vanish because of the type of a value
  advice: Repair the objects that `portcullis scan` lists. If null is to allow any value, give the variable the default `'*'`
  directions: [denies-more]
  policy: >-
    rule.type == 'validate' && rule.fields.exists(f, f.variables && f.path.matches('(pattern|anyPattern)/(.*/)?metadata/(labels|annotations)(/|$)'))
  request: blamed
- id: optional-lists
  about: An `=( )` list whose items are all skipped by a condition
  peer: Kyverno skips the whole pattern, so a Pod with an exempt init container is not checked at all
  what: If a condition skips all items of an `=( )` list in a pattern, that list [counts as absent](classic-policies.md#optional-lists) in Portcullis, and the rest of the pattern is still checked. The result is then `pass` or `fail` instead of `skip`, also for an alternative of `anyPattern`
  reason: An exempt item should not switch off the checks beside its list
  advice: Repair the objects that `portcullis scan` lists, and expect `pass` in tests that expected `skip`
  directions: [admits-more, denies-more, other-message]
  level: attention
  policy: "'optionalList' in rule.readings"
  request: blamed
- id: requester-rules
  about: An update under a `deny` that is only about the requester
  peer: Kyverno counts the stored object as an existing violation, so a user who may neither create nor delete an object can rewrite it
  what: If a `deny` depends on who asks, and on no content or label of the object, Portcullis [also denies updates](classic-policies.md#rules-about-the-requester). It still admits those of Kubernetes' own components, and those of an object that is being deleted
  reason: A rule that forbids a user to touch an object should forbid their updates
  advice: Exclude the operators that update these objects, for example to add a finalizer. If the rule is only about creations, write `operations` with `CREATE` alone
  directions: [denies-more]
  level: attention
  policy: "'requester' in rule.readings && (size(rule.operations) == 0 || 'UPDATE' in rule.operations)"
  request: said.contains('this rule is about who asks')

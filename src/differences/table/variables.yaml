- id: data-is-never-code
  about: "`{{ }}` or a trailing backslash in substituted data"
  what: it stays text; Kyverno evaluates it as part of the policy
  reason: Users could inject expressions into a policy
  directions: [admits-more, denies-more, other-object, other-message]
  recorded:
    - id: data-is-never-code
      kind: substitution
      data: variable-substitution
      when: {data.**: "*{{*"}
      answer: "{{"
    - id: golden-data-is-never-code
      kind: kyverno-golden
      data: kyverno-golden
      when: {resources.**.value: "*{{*"}
      answer: "pass (validation rule 'r' passed.)"
    - id: backslashes-in-data
      kind: substitution
      data: variable-substitution
      when: {data.*: "*\\"}
      answer: "end"
- id: templates-in-config-maps
  about: A ConfigMap with `{{ }}`
  what: it reads a ConfigMap that has `{{ }}`, which Kyverno evaluates and Portcullis keeps as text
  advice: Move the template into the policy
  reason: Data is never code. **Move such templates into the policy**
  directions: [admits-more, denies-more, other-object]
  level: attention
- id: shallow-variables
  about: "`{{- x }}`"
  what: it is `{{ x }}`; in Kyverno it disables the string's other variables, and crashes on non-strings
  reason: No value is scanned for variables
  directions: [admits-more, other-object]
  recorded:
    - id: shallow-variables
      kind: substitution
      data: variable-substitution
      when: {document: "*{{-*"}
      answer: "A"
- id: values-in-expressions
  about: "A variable inside an expression, as in `{{ f('{{ x }}') }}`"
  what: it is one value, and unquoted request data can only be a name, number or literal; Kyverno pastes it into the expression
  reason: A quote in a label would end the policy's string
  directions: [admits-more, denies-more]
  recorded:
    - id: values-in-expressions
      kind: substitution
      data: variable-substitution
      when: {document: "*{{*{{*}}*}}*"}
      answer: '"'
- id: values-in-patches
  about: A variable in `patchesJson6902` whose value is empty, or has quotes, line breaks or other YAML syntax
  what: it is one value; Kyverno pastes it into the patch, which mostly fails
  reason: Users could add operations to a patch
  directions: [admits-more, denies-more, other-message]
  policy: rule.family == 'classic' && rule.fields.exists(f, f.variables && f.path.matches('patchesJson6902/value(/|$)'))
  request: matched && said.matches('failed to convert patchesJSON6902 to JSON|cannot unmarshal string')
- id: variables-as-written
  about: Nested or quoted braces in an expression, or a variable after a non-ASCII letter
  what: they are evaluated; Kyverno leaves the first as text, and has a syntax error for the second
  reason: They are valid
  directions: [admits-more, denies-more]
  recorded:
    - id: braces-in-variables
      kind: substitution
      data: variable-substitution
      when: {document: "{{*}}", expect.result: "{{*}}"}
      answer: '"'
    - id: variables-behind-letters
      kind: substitution
      data: variable-substitution
      when: {expect.error: "*Unknown char: *ufffd*"}
      answer: "é"
- id: place-of-anchors
  about: "`{{@}}` below an anchor"
  what: it is the anchored field; Kyverno has an unknown key error
  reason: The anchor is no part of the name
  directions: [admits-more]
  recorded:
    - id: place-of-anchors
      kind: substitution
      data: variable-substitution
      when: {expect.error: '*Unknown key "=(*'}
      answer: ')":"'
- id: names-in-texts
  about: A quoted `'request.object'` on DELETE
  what: it stays text; Kyverno makes it `request.oldObject`
  reason: Text is not an access to the object
  directions: [admits-more, denies-more]
  recorded:
    - id: names-in-texts
      kind: substitution
      data: variable-substitution
      when: {document: "*'request.object'*"}
      answer: "false"
- id: variables-in-keys
  about: Variables in keys
  what: they are substituted once, and on a collision the key that sorts last wins; Kyverno sometimes substitutes twice
  reason: Data is never code
  directions: [admits-more, other-object]
  recorded:
    - id: keys-renamed-twice
      kind: substitution
      data: variable-substitution
      when: {kyvernoVaries: "true"}
      answer: "{{"
- id: patterns-on-delete
  about: The deletion of an object for which a variable of a pattern is missing
  what: it is admitted; Kyverno substitutes the pattern before it skips deletions, and denies
  reason: A pattern says nothing about deletions
  directions: [admits-more, other-message]
  policy: >-
    rule.family == 'classic' && (size(rule.operations) == 0 || 'DELETE' in rule.operations) &&
    rule.fields.exists(f, f.variables && f.path.matches('^validate/(foreach/)*(pattern|anyPattern)'))
  request: blamed && m.request.operation == 'DELETE' && said.contains('variable substitution failed')
- id: context-of-old-objects
  about: An update under a classic rule whose `context` reads the object
  what: the old object is judged with its own context; Kyverno reuses that of the new one, and takes a new violation for an existing one
  reason: An update could bypass the rule
  directions: [admits-more, denies-more, other-message]
  policy: >-
    rule.family == 'classic' && rule.type == 'validate' && !has(rule.spec.preconditions) &&
    rule.spec.?validate.?allowExistingViolations.orValue(true) && rule.reads.exists(r, r.at.startsWith('context/') &&
    r.whole && r.path.startsWith('object/') && !(r.path in ['object/kind', 'object/metadata/name', 'object/metadata/namespace']))
  request: blamed && m.request.operation == 'UPDATE'
- id: images-on-delete
  about: "`images` on DELETE"
  what: it has the images of the deleted object; in Kyverno it is missing, so the rule fails or takes a default
  reason: "`request.object` is that object too"
  directions: [admits-more, denies-more, other-message]
  policy: >-
    rule.family == 'classic' && rule.type == 'validate' && (size(rule.operations) == 0 || 'DELETE' in rule.operations) &&
    rule.reads.exists(r, r.path == 'object/spec/ephemeralContainers/image' && !r.at.contains('attern'))
  request: blamed && m.request.operation == 'DELETE'
- id: unreached-preconditions
  about: A mutate rule with a missing variable in a precondition that is not reached, or in an unused `context` entry
  what: the rule applies; Kyverno substitutes the whole rule again, and denies
  reason: Conditions stop at the first that decides, as in other rules
  directions: [admits-more, other-object, other-message]
  policy: >-
    rule.type == 'mutate' && rule.family == 'classic' && !has(rule.spec.mutate.foreach) && rule.fields.exists(f,
    f.path == 'preconditions/any' && type(f.value) == list && size(f.value) > 1 || f.variables && f.path.startsWith('context/'))
  request: matched && (said.matches('at path /(preconditions/any|context)/') || rule.failurePolicy == 'Ignore')
- id: kinds-of-items
  about: "`kind` or `apiVersion` of the items of an `apiCall`"
  what: a cached list has them; the API server leaves them out for built-in kinds
  reason: Lists and single objects share one cache
  directions: [admits-more, denies-more, other-object, other-message]
  policy: rule.family == 'classic' && rule.reads.exists(r, r.path in ['lookup/kind', 'lookup/apiVersion'] && r.at.endsWith('context/apiCall'))
  request: blamed
- id: unfilled-messages
  about: An unresolved variable in a report's message
  what: the message is shown as written; Kyverno's is empty
  reason: It still tells something
  directions: [other-message]
  recorded:
    - id: golden-unfilled-messages
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.message: "*{{*"}
      answer: "{{"

- id: data-is-never-code
  about: The value of a variable contains `{{ }}`, or ends with a backslash
  peer: Kyverno evaluates it as a part of the policy
  what: Portcullis keeps it as text
  reason: Otherwise anybody who writes an object could inject expressions into a policy
  advice: Write expressions only in the policy itself
  directions: [admits-more, denies-more, other-object, other-message]
  undetected: It depends on the content of a request or of a looked-up object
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
  about: A policy reads a ConfigMap whose data contains `{{ }}`
  peer: Kyverno evaluates the template
  what: The policy reads a ConfigMap that has `{{ }}`, which Portcullis keeps as text
  reason: Data is never evaluated as code
  advice: Move the template into the policy
  directions: [admits-more, denies-more, other-object]
  level: attention
  undetected: Only the ConfigMaps among the inputs are checked, while `migrate plan` reads those of the cluster
- id: shallow-variables
  about: A variable of the form `{{- x }}`
  peer: In Kyverno it switches off the other variables of its string, and crashes if the value is not a string
  what: Portcullis treats `{{- x }}` like `{{ x }}`
  reason: Portcullis never looks for variables inside a value anyway
  advice: Remove the dash, and check the other variables of that string
  directions: [admits-more, other-object]
  policy: rule.fields.exists(f, 'shallow' in f.forms)
  recorded:
    - id: shallow-variables
      kind: substitution
      data: variable-substitution
      when: {document: "*{{-*"}
      answer: "A"
- id: values-in-expressions
  about: "A variable inside an expression, as in `{{ f('{{ x }}') }}`"
  peer: Kyverno pastes its text into the expression
  what: Portcullis takes a variable inside an expression as one value. Outside of quotes, data from the request can only be a name, a number or a literal
  reason: Otherwise a quote in a label could end the policy's string
  advice: Do not let an object supply a part of an expression, such as a path with dots
  directions: [admits-more, denies-more]
  policy: rule.fields.exists(f, 'nested' in f.forms)
  recorded:
    - id: values-in-expressions
      kind: substitution
      data: variable-substitution
      when: {document: "*{{*{{*}}*}}*"}
      answer: '"'
- id: values-in-patches
  about: A variable in `patchesJson6902` whose value is empty, or has quotes, line breaks or other YAML syntax
  peer: Kyverno pastes the text into the patch, which mostly fails
  what: Portcullis takes a variable in a patch as one value
  reason: Otherwise users could add operations to the patch
  directions: [admits-more, denies-more, other-message, kyverno-fails]
  policy: rule.family == 'classic' && rule.fields.exists(f, f.variables && f.path.matches('patchesJson6902/value(/|$)'))
  request: matched && said.matches('failed to convert patchesJSON6902 to JSON|cannot unmarshal string')
- id: variables-as-written
  about: Nested or quoted braces in an expression, or a variable right after a non-ASCII letter
  peer: Kyverno leaves the first as text, and has a syntax error for the second
  what: Portcullis evaluates these variables
  reason: They are valid
  advice: Test the rule, because the variable now has a value
  directions: [admits-more, denies-more]
  policy: rule.fields.exists(f, 'braces' in f.forms || 'afterLetter' in f.forms)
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
  peer: Kyverno has an error about an unknown key
  what: In Portcullis, `{{@}}` is the value of the anchored field
  reason: The anchor is not a part of the field's name
  directions: [admits-more, kyverno-fails]
  policy: rule.fields.exists(f, f.variables && f.value.contains('@') && rule.fields.exists(g, g.anchor != '' && f.path.startsWith(g.path)))
  recorded:
    - id: place-of-anchors
      kind: substitution
      data: variable-substitution
      when: {expect.error: '*Unknown key "=(*'}
      answer: ')":"'
- id: names-in-texts
  about: The quoted text `'request.object'` in an expression, when an object is deleted
  peer: Kyverno changes the text to `request.oldObject`
  what: Portcullis leaves quoted text as it is
  reason: Text is not an access to the object
  directions: [admits-more, denies-more]
  policy: (size(rule.operations) == 0 || 'DELETE' in rule.operations) && rule.fields.exists(f, 'quotedObject' in f.forms)
  recorded:
    - id: names-in-texts
      kind: substitution
      data: variable-substitution
      when: {document: "*'request.object'*"}
      answer: "false"
- id: variables-in-keys
  about: A variable in the key of a map
  peer: Kyverno sometimes substitutes the result a second time
  what: Portcullis substitutes a variable in a key once. If two keys become equal, the one that sorts last as written wins
  reason: Data is never evaluated as code
  directions: [admits-more, other-object]
  policy: rule.fields.exists(f, 'inKey' in f.forms)
  recorded:
    - id: keys-renamed-twice
      kind: substitution
      data: variable-substitution
      when: {kyvernoVaries: "true"}
      answer: "{{"
- id: patterns-on-delete
  about: An object is deleted, and a variable in the rule's pattern has no value
  peer: Kyverno substitutes the pattern before it skips deletions, so the error denies the request
  what: Portcullis admits the deletion
  reason: A pattern says nothing about deletions
  directions: [admits-more, other-message, kyverno-fails]
  policy: >-
    rule.family == 'classic' && (size(rule.operations) == 0 || 'DELETE' in rule.operations) &&
    rule.fields.exists(f, f.variables && f.path.matches('^validate/(foreach/)*(pattern|anyPattern)'))
  request: blamed && m.request.operation == 'DELETE' && said.contains('variable substitution failed')
- id: context-of-old-objects
  about: An update under a classic rule whose `context` reads the object
  peer: Kyverno reuses the context of the new object, and so can take a new violation for an existing one
  what: To tell whether a violation existed before an update, Portcullis evaluates the context for the old object
  reason: Otherwise an update could bypass the rule
  directions: [admits-more, denies-more, other-message]
  policy: >-
    rule.family == 'classic' && rule.type == 'validate' && !has(rule.spec.preconditions) &&
    rule.spec.?validate.?allowExistingViolations.orValue(true) && rule.reads.exists(r, r.at.startsWith('context/') &&
    r.whole && r.path.startsWith('object/') && !(r.path in ['object/kind', 'object/metadata/name', 'object/metadata/namespace']))
  request: blamed && m.request.operation == 'UPDATE'
- id: images-on-delete
  about: A validate rule that reads `images`, when an object is deleted
  peer: Kyverno has no `images` in a DELETE request, so a rule that needs them can block every deletion
  what: Portcullis has no `images` in a DELETE request either. But if the rule then objects, Portcullis tries it with the images of the deleted object, and admits the deletion if that passes
  reason: An object that complies with the rule must stay deletable
  advice: "Add `operations: [CREATE, UPDATE]` to the rule, or read `request.oldObject` if it is about deletions"
  directions: [admits-more, other-message]
  policy: >-
    rule.family == 'classic' && rule.type == 'validate' && (size(rule.operations) == 0 || 'DELETE' in rule.operations) &&
    rule.reads.exists(r, r.path == 'object/spec/ephemeralContainers/image' && !r.at.contains('attern'))
  request: blamed && m.request.operation == 'DELETE' && (m.direction == 'admits-more' || m.kyverno.outcome == 'admitted' && m.ours.outcome == 'admitted')
- id: unreached-preconditions
  about: A mutate rule has a variable without a value in a precondition that is not reached, or in an unused `context` entry
  peer: Kyverno substitutes the whole rule once more, so the error denies the request
  what: Portcullis applies the rule
  reason: As in other rules, conditions stop at the first one that decides
  directions: [admits-more, other-object, other-message, kyverno-fails]
  policy: >-
    rule.type == 'mutate' && rule.family == 'classic' && !has(rule.spec.mutate.foreach) && rule.fields.exists(f,
    f.path == 'preconditions/any' && type(f.value) == list && size(f.value) > 1 || f.variables && f.path.startsWith('context/'))
  request: matched && (said.matches('at path /(preconditions/any|context)/') || rule.failurePolicy == 'Ignore')
- id: kinds-of-items
  about: "`kind` or `apiVersion` of the items that an `apiCall` lists"
  peer: In Kyverno these fields are missing for built-in kinds, because the API server leaves them out
  what: In Portcullis, the items of a cached list have `kind` and `apiVersion`
  reason: Lists and single objects share one cache
  advice: Test the rule, because a comparison with these fields now takes effect
  directions: [admits-more, denies-more, other-object, other-message]
  policy: rule.family == 'classic' && rule.reads.exists(r, r.path in ['lookup/kind', 'lookup/apiVersion'] && r.at.endsWith('context/apiCall'))
  request: blamed
- id: unfilled-messages
  about: A variable without a value in the message of a report
  peer: Kyverno leaves the message empty
  what: Portcullis shows the message as it is written
  reason: That still tells the reader something
  directions: [other-message]
  recorded:
    - id: golden-unfilled-messages
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.message: "*{{*"}
      answer: "{{"

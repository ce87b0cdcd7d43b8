- id: data-is-never-code
  about: The value of a variable contains `{{ }}`, or ends with a backslash
  peer: Kyverno evaluates the value as if it were a part of the policy
  what: If the value of a variable, such as an annotation of the object, contains `{{ }}` or ends with a backslash, Portcullis treats that value as plain text
  reason: If values were evaluated, anybody who can write an object could inject expressions into a policy
  advice: Write expressions only in the policy itself
  directions: [admits-more, denies-more, other-object, other-message]
  undetected: Policy files do not show the values that a request or another object will contain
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
  peer: Kyverno evaluates the expression between the braces, and uses its result
  what: If a policy reads a ConfigMap whose data contains `{{ }}`, Portcullis uses that data as plain text, unless the policy asks for [templates](variables.md#templates-in-a-configmap)
  reason: Whoever can edit a ConfigMap should not be able to run expressions in a policy
  advice: In a validate rule or a mutation at admission, list the name of the context entry in the policy's annotation `portcullis/templates`. Whoever can edit the ConfigMap can then read everything that the rule can read. The rule must read each value as a plain `{{ ENTRY.data.KEY }}`, without a default, a function or a computed key. Where that is not possible, move the `{{ }}` expression into the policy
  directions: [admits-more, denies-more, other-object]
  level: attention
  undetected: The command checks only the ConfigMaps that you pass along with the policies, while `migrate plan` reads those in the cluster
- id: only-plain-keys-are-templates
  about: A policy with the annotation `portcullis/templates`
  peer: Kyverno fills in the `{{ }}` in the result of any expression, and lets a value become a part of an expression
  what: If a policy has the annotation `portcullis/templates`, Portcullis fills in the variables of a ConfigMap's value only where the policy writes a plain `{{ ENTRY.data.KEY }}`. With a default, a function or a computed key, the value stays text
  reason: The result of any other expression can contain data from the request, which must never be evaluated
  advice: Read each template with a plain `{{ ENTRY.data.KEY }}` inside a longer string
  directions: [admits-more, denies-more, other-object, other-message]
  policy: rule.family == 'classic' && rule.document.?metadata.?annotations[?'portcullis/templates'].hasValue()
- id: shallow-variables
  about: A variable of the form `{{- x }}`
  peer: "In Kyverno, `{{- x }}` has two side effects: the other variables of the same string are not filled in, and a value that is not a string causes a crash"
  what: Kyverno's form `{{- x }}` inserts a value without evaluating the `{{ }}` inside it. Portcullis does the same, and still fills in the other variables of the string
  reason: One variable should not change what the others mean
  advice: Check that you want the other variables of that string to be filled in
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
  peer: Kyverno pastes the value of `x` into the outer expression, and evaluates the result
  what: If one variable stands inside another, as in `{{ to_upper('{{ x }}') }}`, Portcullis treats the value of `x` as data, so that it cannot change the outer expression. Inside quotes, `x` may hold any text. Outside quotes, a value from the request must be a single field name, number or JMESPath literal, and anything else is an error
  reason: If Portcullis pasted the text as Kyverno does, a user could change the expression by putting a quote into an annotation
  advice: Do not take a piece of an expression, such as the path `spec.replicas`, from the object that the policy checks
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
  peer: Kyverno pastes the variable's text into the patch before it parses the YAML, which usually fails for such values
  what: Portcullis inserts a variable into `patchesJson6902` as a single value, even if it is empty or contains quotes, line breaks or other YAML syntax
  reason: If Portcullis pasted the text as Kyverno does, a user could write a value that adds operations to the patch
  directions: [admits-more, denies-more, other-message, kyverno-fails]
  policy: rule.family == 'classic' && rule.fields.exists(f, f.variables && f.path.matches('patchesJson6902/value(/|$)'))
  request: matched && said.matches('failed to convert patchesJSON6902 to JSON|cannot unmarshal string')
- id: variables-as-written
  about: Variables that Kyverno does not recognise
  peer: Kyverno leaves a variable with such braces as text, and reports a syntax error for one that follows such a letter
  what: "Portcullis evaluates a variable that has nested or quoted braces in its expression, such as `{{ {a: {b: c}} }}`. It also evaluates a variable that directly follows a non-ASCII letter, as in `é{{ x }}`"
  reason: Both are valid expressions
  advice: Test the rule, because Portcullis fills in a variable that Kyverno did not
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
  peer: Kyverno reports an error about an unknown key there
  what: In a pattern or patch, `{{@}}` stands for the current value of the field in which it is written. In Portcullis, that also works below an anchor, such as `=(spec)`
  reason: The parentheses of an anchor are not a part of the field's name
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
  peer: Kyverno changes the string to `'request.oldObject'`
  what: When an object is deleted, both engines read `request.object` in a classic rule as `request.oldObject`. If an expression contains the quoted string `'request.object'`, Portcullis leaves that string as it is
  reason: A quoted string is only text, and does not read the object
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
  peer: Kyverno sometimes fills in a key twice, and so evaluates any `{{ }}` in the variable's value
  what: "If the key of a map contains a variable, Portcullis fills it in once. If that makes two keys equal, only one entry stays: the one whose key, as written in the policy, comes later in the alphabet"
  reason: A value from an object must never be evaluated as an expression
  directions: [admits-more, other-object]
  policy: rule.fields.exists(f, 'inKey' in f.forms)
  recorded:
    - id: keys-renamed-twice
      kind: substitution
      data: variable-substitution
      when: {kyvernoVaries: "true"}
      answer: "{{"
- id: patterns-on-delete
  about: A variable without a value in a pattern, on deletion
  peer: Kyverno tries to fill in the variable first, and the resulting error denies the deletion
  what: Portcullis admits the deletion of an object even if a variable in the rule's `pattern` has no value in that request
  reason: A pattern never judges deletions, so its variables are not needed
  directions: [admits-more, other-message, kyverno-fails]
  policy: >-
    rule.family == 'classic' && (size(rule.operations) == 0 || 'DELETE' in rule.operations) &&
    rule.fields.exists(f, f.variables && f.path.matches('^validate/(foreach/)*(pattern|anyPattern)'))
  request: blamed && m.request.operation == 'DELETE' && said.contains('variable substitution failed')
- id: context-of-old-objects
  about: An update under a classic rule that reads `images`, or whose `context` reads the object
  peer: Kyverno checks the old object with the values of the new one. So it can admit an update that adds a violation, or deny one that only keeps an old violation
  what: A classic rule admits a violating update if the old object already violated the rule. To check the old object, Portcullis computes `images` and the rule's `context` variables from that old object
  reason: An update must not be able to bypass the rule
  directions: [admits-more, denies-more, other-message]
  policy: >-
    rule.family == 'classic' && rule.type == 'validate' && !has(rule.spec.preconditions) &&
    rule.spec.?validate.?allowExistingViolations.orValue(true) && rule.reads.exists(r, r.at.startsWith('context/') &&
    r.whole && r.path.startsWith('object/') && !(r.path in ['object/kind', 'object/metadata/name', 'object/metadata/namespace']) ||
    r.path == 'object/spec/ephemeralContainers/image' && !r.at.contains('attern'))
  request: blamed && m.request.operation == 'UPDATE'
- id: images-on-delete
  about: A validate rule that reads `images`, when an object is deleted
  peer: Kyverno does not try again, so a rule that needs `images` can block every deletion
  what: The variable `images` is not set in a DELETE request, in either engine. If a validate rule would deny a deletion, Portcullis evaluates it again with the images of the deleted object, and admits the deletion if the rule then passes
  reason: You must be able to delete an object that complies with the rule
  advice: "Add `operations: [CREATE, UPDATE]` to the rule. If the rule is meant for deletions, read the images from `request.oldObject` instead"
  directions: [admits-more, other-message]
  policy: >-
    rule.family == 'classic' && rule.type == 'validate' && (size(rule.operations) == 0 || 'DELETE' in rule.operations) &&
    rule.reads.exists(r, r.path == 'object/spec/ephemeralContainers/image' && !r.at.contains('attern'))
  request: blamed && m.request.operation == 'DELETE' && (m.direction == 'admits-more' || m.kyverno.outcome == 'admitted' && m.ours.outcome == 'admitted')
- id: unreached-preconditions
  about: An unused variable without a value in a mutate rule
  peer: Kyverno fills in every variable of the rule, and the resulting error denies the request
  what: Portcullis applies a mutate rule even if a variable that the rule does not need has no value. Such a variable can be in an unused `context` entry, or in a precondition that is never reached because an earlier one has already decided the result
  reason: A variable that the rule never uses should not deny a request
  directions: [admits-more, other-object, other-message, kyverno-fails]
  policy: >-
    rule.type == 'mutate' && rule.family == 'classic' && !has(rule.spec.mutate.foreach) && rule.fields.exists(f,
    f.path == 'preconditions/any' && type(f.value) == list && size(f.value) > 1 || f.variables && f.path.startsWith('context/'))
  request: matched && (said.matches('at path /(preconditions/any|context)/') || rule.failurePolicy == 'Ignore')
- id: kinds-of-items
  about: "`kind` or `apiVersion` of the items that an `apiCall` lists"
  peer: In Kyverno, the items of built-in kinds lack these two fields, because the API server leaves them out of lists
  what: If an `apiCall` lists objects and Portcullis answers from its cache, each item of the list has `kind` and `apiVersion`
  reason: Portcullis uses the same cached objects for lists and for reads of a single object
  advice: If your rule compares the `kind` or `apiVersion` of listed items, test it, because that comparison can now be true
  directions: [admits-more, denies-more, other-object, other-message]
  policy: rule.family == 'classic' && rule.reads.exists(r, r.path in ['lookup/kind', 'lookup/apiVersion'] && r.at.endsWith('context/apiCall'))
  request: blamed
- id: unfilled-messages
  about: A variable without a value in the message of a report
  peer: Kyverno leaves the message empty
  what: If a variable in a rule's message has no value, Portcullis's report shows the message as it is written
  reason: That still tells the reader something
  directions: [other-message]
  recorded:
    - id: golden-unfilled-messages
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.message: "*{{*"}
      answer: "{{"
- id: authorizer-in-classic-rules
  about: "`authorizer` in a classic policy"
  peer: In Kyverno, such a check in `validate.cel` is false even for a user who has the permission. Kyverno rejects it in `webhookConfiguration.matchConditions`
  what: In Portcullis, `authorizer` in a classic policy checks the real permissions of the requesting user
  reason: Kyverno's API reference says so, and a ValidatingAdmissionPolicy does the same
  advice: Check who has the permission that the policy asks about
  directions: [admits-more, denies-more]
  level: attention
  policy: >-
    rule.family == 'classic' && ('allowed' in rule.calls ||
    rule.document.spec.?webhookConfiguration.?matchConditions.orValue([]).exists(c, c.?expression.orValue('').contains('authorizer.')))
  request: "m.request.operation == 'INSTALL' ? said.contains(\"reference to 'authorizer'\") : blamed"
- id: request-in-classic-cel
  about: "`request.dryRun`, `request.options` or `request.name` in `validate.cel`"
  peer: In Kyverno, `request.dryRun` is always false there, and `request.options` is empty. `request.name` is the object's name, so it is missing for `Pod/exec`, and set when a collection is deleted
  what: In Portcullis, a classic `validate.cel` rule sees `request` as the API server sends it. So `request.name` is set for `Pod/exec`, and missing when a whole collection is deleted
  reason: A ValidatingAdmissionPolicy with the same expression sees those values
  advice: For deletions, read `oldObject.metadata.name` instead of `request.name`
  directions: [admits-more, denies-more, other-message]
  policy: >-
    rule.spec.?validate.?cel.hasValue() && rule.reads.exists(r, r.path in ['request/dryRun', 'request/options', 'request/name'])
  request: >-
    blamed && (rule.reads.exists(r, r.path in ['request/dryRun', 'request/options']) || m.request.operation == 'CONNECT' || m.request.?all.orValue(false))
- id: missing-named-parameter
  about: "A missing parameter of `validate.cel`, with `parameterNotFoundAction: Allow`"
  peer: Kyverno ends in an error if `paramRef` has a `name`
  what: "If the parameter object of a classic `validate.cel` rule does not exist, and the rule has `parameterNotFoundAction: Allow`, Portcullis admits the request"
  reason: Kyverno's API reference and Kubernetes both define `Allow` in that way
  advice: Write `Deny` if the parameter must exist
  directions: [admits-more, other-message, kyverno-fails]
  policy: rule.spec.?validate.?cel.?paramRef.?name.hasValue() && rule.spec.validate.cel.paramRef.?parameterNotFoundAction.orValue('') == 'Allow'
  request: blamed && said.contains('error in parameterized resource')
- id: tag-beside-digest
  about: "`identifier()` and `tag()` of an image that has both a tag and a digest"
  peer: Kyverno 1.19.0 gives only the digest as the identifier, and an empty tag. Kyverno 1.19.1 does as Portcullis does
  what: For the image `app:1@sha256:...`, CEL's `identifier()` gives `1@sha256:...`, and `tag()` gives `1`
  reason: Portcullis follows the newer version of Kyverno
  advice: To allow or block a digest, compare `digest()`, which is the same in every version
  directions: [admits-more, denies-more, other-object]
  policy: rule.family == 'cel' && rule.calls.exists(c, c in ['identifier', 'identifierWithSeparator', 'tag'])
  request: blamed && m.request.object.?spec.?containers.orValue([]).exists(c, c.image.matches(':[^/]*@'))
- id: unused-default-registry
  about: "A `defaultRegistry` with a path, beside `enableDefaultRegistryMutation: false`"
  peer: Kyverno drops only the host, so with `mirror.example.com/hub` the image `nginx` has the path `hub/nginx`
  what: "With `enableDefaultRegistryMutation: false`, Portcullis adds no part of `defaultRegistry` to an image's name"
  reason: Kyverno's chart describes that setting as the switch for adding the registry
  directions: [admits-more, denies-more, other-object]
  undetected: Both settings are in Kyverno's ConfigMap, and the command reads only policies
  request: >-
    blamed && m.?config.?enableDefaultRegistryMutation.orValue('') == 'false' && m.config.?defaultRegistry.orValue('').contains('/') &&
    rule.family == 'classic' && rule.reads.exists(r, r.path.endsWith('/image'))
- id: failed-lookups-in-loops
  about: A failed lookup in the `preconditions` or the `list` of a validating `foreach`
  peer: Kyverno skips the element or the loop, and so admits the request
  what: If a lookup fails in the `preconditions` or the `list` of a validating `foreach`, the rule ends in an error in Portcullis, and its `failurePolicy` decides
  reason: A missing ConfigMap must not switch a rule off
  advice: Create what the rule looks up, or read it through a `variable` with a `default`
  directions: [denies-more, other-message]
  policy: >-
    rule.family == 'classic' && rule.type == 'validate' && rule.fields.exists(f, f.key in ['configMap', 'apiCall', 'imageRegistry', 'globalReference']) &&
    (rule.fields.exists(f, f.path.endsWith('foreach/preconditions')) || size(rule.spec.?validate.?foreach.orValue([])) > 1)
  request: said.contains('a lookup in foreach failed')
- id: divided-quantities
  about: "`divide` with a quantity below 1000"
  what: The JMESPath function `divide` in Portcullis divides a quantity below 1000 to thousandths. So a quarter of `'2'` is `500m`, and a third of `'10'` is `3333m`
  peer: Kyverno 1.19 and 1.20 keep only as many decimals as the operands have, and give `0` and `3`
  reason: Two CPUs must give the same result as `2000m`
  advice: If the text is a count and the result must be whole, write ``floor(divide(to_number(count), `3`))``
  directions: [admits-more, denies-more, other-object]
  policy: "'divide' in rule.calls"
  recorded:
    - id: divided-quantities
      kind: jmespath
      data: jmespath-kyverno
      when: {expression: "divide('*',`*`)"}
      answer: 'm"'

- id: built-in-objects
  about: Generating the ServiceAccount `default` or the ConfigMap `kube-root-ca.crt`
  what: Kubernetes creates this object first in each new Namespace. Kyverno overwrites it, and Portcullis leaves it unchanged with an error
  advice: Use a mutate rule instead
  reason: An object that the rule did not make is never overwritten
  directions: [other-object]
  level: attention
  policy: >-
    rule.fields.exists(f, f.path in ['generate', 'generate/foreach'] && type(f.value) == map &&
    [f.value.?kind.orValue(''), f.value.?name.orValue('')] in [['ServiceAccount', 'default'], ['ConfigMap', 'kube-root-ca.crt']])
- id: missing-sources
  about: "`generate` with a missing source or variable"
  what: it is an error; Kyverno's CLI passes and prints an empty object
  reason: Nothing was generated
  directions: [other-message]
  recorded:
    - id: golden-missing-sources
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.generate: "*", expect.results.*.result: pass}
      answer: ["error (source resource ", "error (variable substitution failed: ", "error (failed to evaluate list "]
    - id: golden-missing-sources-of-suites
      kind: kyverno-golden
      data: kyverno-golden/kyverno-cli
      when: {documents.**.generate.clone: "*"}
      answer: "error (source resource "
- id: kept-with-trigger
  about: A synchronized rule that matches only some deletions or updates of its trigger
  what: when a trigger is deleted or stops matching, it depends on the request whether Kyverno deletes the generated objects. Portcullis [keeps them](controllers.md#rules-that-keep-their-objects) in that case
  reason: A watch does not show the request
  directions: [other-object]
  level: attention
- id: stops-matching
  about: A synchronized rule stops matching a trigger, because the rule, the labels of the trigger's Namespace or looked-up data have changed
  what: the generated object is deleted after the announced [grace period](controllers.md#when-generated-objects-are-deleted); Kyverno keeps it, because no request about the trigger arrives
  reason: The state of the cluster decides
  directions: [other-object]
- id: unseen-deletions
  about: A synchronized rule's trigger is deleted by the controllers themselves, or right after an exception for it was created
  what: the generated object is deleted with it; Kyverno keeps it
  reason: A watch does not show the request
  directions: [other-object]
- id: skipped-generation
  about: "`generate` with unmet preconditions"
  what: it is skipped, with the reason; Kyverno gives none, and its CLI still prints `foreach` objects
  reason: Nothing was generated
  directions: [other-message]
  recorded:
    - id: golden-skipped-generation
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.generate: "*", policies.**.preconditions: "*"}
      answer: "preconditions not met"
    - id: golden-loops-ask-preconditions
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.**.generate.foreach: "*", policies.**.preconditions: "*", expect.results.*.result: skip}
      answer: ": nothing"

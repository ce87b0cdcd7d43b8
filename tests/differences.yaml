# Deliberate differences from recorded results. Each rule must be named in docs/differences.md.
# A rule says why a case may differ; tests/expected holds our exact result for each such case.
#
# when:       selects cases by content, never by name. Each path must lead to a value that matches a pattern (`*`, `?`), or to
#             nothing if the pattern is null. In a path, `*` is any field or item and `**` any number of them.
# answer:     a substring of our result, or a list of alternatives; `exactly` is the whole result.
# data:       the suite that must use the rule.
# permissive: Portcullis can admit what the peer denies. The rule must be listed in docs/migrating-from-kyverno.md.
- id: ipv4-mapped-addresses
  kind: cel
  data: cel-spec
  what: ip() refuses IPv4-mapped IPv6 addresses
  why: >-
    Kubernetes' own address library refuses them in every environment that a policy can run in; the
    conformance suite describes another library
  when: {expr: "*ip('::ffff:*"}
  answer: 'IPv4-mapped IPv6 address "::ffff:c0a8:1" is not allowed'
- id: last-index-of-offset
  kind: cel
  data: cel-spec
  what: lastIndexOf with an offset behind the end searches from the end
  why: cel-go does so, and policies rely on what cel-go does
  when: {expr: "*lastIndexOf(*"}
  answer: '{"boolValue":true}'
- id: map-order
  permissive: true
  kind: apiserver
  data: apiserver
  what: macros visit the entries of a map in the order of the document
  why: the API server's order is random, so an answer that depends on it cannot be relied on
  when: {policies.**.messageExpression: "*.map(*"}
  answer: "cpu,memory"
- id: keys-that-are-no-strings
  kind: apiserver
  data: apiserver-2026-12
  what: a number as key of a built-in object's member is an absent key, as in every other map
  why: both are errors, and only the text tells Go's types apart
  when: {policies.**.expression: "*object.*[dyn(1)]*"}
  answer: "no such key: 1"
- id: autogen-texts
  permissive: true
  kind: autogen
  data: autogen
  what: rules for Pod controllers leave messages and string literals as they are
  why: >-
    Kyverno replaces `object.spec` in all text of the policy, also in what is shown to users and in
    values to compare with
  when: {policy.spec: "*object.*"}
  answer: "texts stay"
- id: autogen-workload-metadata
  permissive: true
  kind: autogen
  data: autogen
  what: name, uid and the other metadata of identity are read from the workload
  why: a Pod template has none; with Kyverno the expression fails for every controller
  when: {policy.spec: "*bject.metadata*"}
  answer: "workload metadata stays"
- id: autogen-accesses
  permissive: true
  kind: autogen
  data: autogen
  what: exactly the object is moved, in every form of access, also through variables and macros
  why: >-
    Kyverno sees only `object.spec` as written so: it leaves other forms, which then fail for every
    controller, and changes names that merely begin or end alike
  when: {policy.spec: "*bject*"}
  answer: "accesses are parsed"
- id: autogen-patches
  permissive: true
  kind: autogen
  data: autogen
  what: mutations are moved as a whole, type names, paths of patches and variables too
  why: >-
    with Kyverno such mutations fail for every controller, or change the controller itself in place of
    its Pod template
  when: {policy.kind: MutatingPolicy}
  answer: "patches move"
- id: autogen-targets
  kind: autogen
  data: autogen
  what: a classic rule that changes other objects goes on doing so when it is about Pod controllers
  why: Kyverno loses the targets, and the patch for them then changes the controller itself
  when: {policy.spec.rules.*.mutate.targets: "*"}
  answer: '"mutate":{"targets":['
- id: autogen-references
  kind: autogen
  data: autogen
  what: references from messages into the pattern lead to the same place of a rule for CronJobs
  why: Kyverno moves them twice, so that they lead nowhere
  when: {policy.spec.rules.*.validate.message: "*$(*pattern/*"}
  answer: "attern/spec/jobTemplate/spec/template/spec/containers/"
- id: post-offline
  kind: cel
  data: cel-kyverno
  what: resource.Post without a cluster is an error that says so
  why: the fake context of Kyverno's CLI panics there; nothing is ever created offline
  when: {expr: ["*resource.post(*", "*resource.Post(*"]}
  answer: "failed to create resource: resource.post is not available offline"
- id: malformed-reviews
  kind: kyverno-admission
  data: kyverno-admission
  what: reviews without the object that their operation needs, or of no known operation, are refused
  why: Kyverno lets most of them pass without a look at any policy
  when: {review: "*"}
  answer: "malformed request: "
- id: metadata-of-the-workload
  kind: kyverno-admission
  data: kyverno-admission
  what: metadata.name in a rule for Pod controllers is the name of the controller
  why: Kyverno looks for it in the Pod template, which has none, so that the message is an error
  when: {policies.**.messageExpression: "*object.metadata.name*", request.kind.kind: [Deployment, StatefulSet, DaemonSet, ReplicaSet, Job, CronJob]}
  answer: " failed: "
- id: exceptions-of-controllers
  permissive: true
  kind: kyverno-admission
  data: kyverno-admission
  what: conditions of exceptions are about the Pod template of a controller, too
  why: Kyverno evaluates them on the controller as they are written, which fails
  when: {exceptions.**.expression: "*object.spec*", request.kind.kind: [Deployment, StatefulSet, DaemonSet, ReplicaSet, Job, CronJob]}
  exactly: "allowed"
- id: failed-exceptions-are-named
  kind: kyverno-admission
  data: kyverno-admission
  what: a denial names the exception whose conditions could not be evaluated
  why: Kyverno only logs the error, so the user cannot tell why the exception did not apply
  when: {exceptions.**.key: "*request.object*"}
  answer: "its conditions cannot be evaluated"
- id: mutations-of-controllers
  permissive: true
  kind: kyverno-admission
  data: kyverno-admission
  what: mutations for Pods change the Pod template of a controller, metadata and JSON patches too
  why: Kyverno fails on the former and changes the controller itself with the latter
  when: {policies.*.kind: MutatingPolicy, request.kind.kind: [Deployment, StatefulSet, DaemonSet, ReplicaSet, Job, CronJob]}
  answer: "patched: {"
- id: order-of-operators
  kind: kyverno-admission
  data: kyverno-admission
  what: the operators that conditions may have are listed in one order
  why: Kyverno's order is that of a hash map, and changes from answer to answer
  when: {expect.status.message: "*entered value of `operator` is invalid. valid values: *"}
  answer: 'valid values: ["Equal" "Equals" '
- id: errors-count-as-their-policy-says
  permissive: true
  kind: kyverno-admission
  data: kyverno-admission
  what: an error in a policy with failurePolicy Ignore never refuses a request
  why: >-
    at an endpoint for all policies, which no webhook configuration names, Kyverno refuses when some
    other policy has failurePolicy Fail
  when: {path: /validate, policies.*.spec.failurePolicy: Ignore}
  answer: "warning: policy "
- id: one-refusal-for-all-policies
  kind: kyverno-admission
  data: kyverno-admission
  what: a client is told of all classic policies that refuse its request
  why: >-
    the API server asks one webhook for each failurePolicy, and tells of the one that happens to
    answer first
  when: {api.method: POST, policies.*.spec.failurePolicy: Ignore, policies.*.kind: ClusterPolicy}
  answer: 'says "validation error: '
- id: unknown-kinds-are-evaluated
  permissive: true
  kind: kyverno-admission
  data: kyverno-admission
  what: objects of a kind of which nothing is known are evaluated
  why: Kyverno asks the API server for the kind; nothing here needs to
  when: {expect.status.message: "resource * not found in group *"}
  exactly: "allowed"
- id: golden-exceptions-of-controllers
  permissive: true
  kind: kyverno-golden
  data: kyverno-golden
  what: conditions of exceptions are about the Pod template of a controller, too
  why: Kyverno evaluates them on the controller as they are written, which fails
  when: {files.*: "*PolicyException*object.spec*", resources.*.kind: [Deployment, StatefulSet, DaemonSet, ReplicaSet, Job, CronJob]}
  answer: ["skip (rule is skipped due to policy exception: ", "| evaluation | "]
- id: golden-bad-exceptions
  permissive: true
  kind: kyverno-golden
  data: kyverno-golden
  what: an exception that does not compile is reported and grants nothing; its policy is evaluated
  why: Kyverno ends the run, or makes the policy an error
  when: {files.*: "*PolicyException*matchConditions*", expect.results.*.message: "*no such attribute*"}
  answer: ["fail (", "| evaluation | "]
- id: golden-controls
  permissive: true
  kind: kyverno-golden
  data: kyverno-golden
  what: the validations of an exception are evaluated
  why: Kyverno 1.19.1 does not know the documented field and refuses the file
  when: {files.*: '*PolicyException*"validations"*'}
  answer: "apply exit "
- id: golden-expired-exceptions
  kind: kyverno-golden
  data: kyverno-golden
  what: an exception that has expired grants nothing
  why: Kyverno's command line forgets to look
  when: {files.*: "*PolicyException*expiresAt*"}
  answer: ["fail (", "| exception | "]
- id: golden-integers
  permissive: true
  kind: kyverno-golden
  data: kyverno-golden
  what: integers of resources and payloads are integers
  why: Kyverno's command line makes them doubles, its webhook does not
  when: {policies.**.expression: "*== int*"}
  answer: "pass ("
- id: golden-image-policies-without-registry
  permissive: true
  kind: kyverno-golden
  data: kyverno-golden/kyverno-cli
  what: an image policy that does not apply to a resource is excluded, without a registry too
  why: Kyverno asks the registry first and then has no result at all
  when: {documents.*.kind: ImageValidatingPolicy}
  answer: "test exit 0"
- id: golden-subresources
  permissive: true
  kind: kyverno-golden
  data: kyverno-golden/kyverno-cli
  what: the subresources of a Values file count for mutating policies
  why: Kyverno reads them and finds no result
  when: {documents.*.kind: MutatingPolicy, documents.*.subresources: "*"}
  answer: ["pass (success)", "test exit 0"]
- id: golden-targets
  kind: kyverno-golden
  data: kyverno-golden/kyverno-cli
  what: a policy with targets changes the targets, not the resource that triggers it
  why: Kyverno's command line changes both, its webhook does not
  when: {documents.*.kind: MutatingPolicy, documents.*.spec.targetMatchConstraints: "*"}
  answer: " object "
- id: golden-mutating-versions
  kind: kyverno-golden
  data: kyverno-golden
  what: MutatingAdmissionPolicy is read in every served version
  why: Kyverno's command line drops v1 and v1beta1 without a word
  when: {policies.*.kind: MutatingAdmissionPolicy, policies.*.apiVersion: [admissionregistration.k8s.io/v1, admissionregistration.k8s.io/v1beta1]}
  answer: "mutation is successfully applied"
- id: golden-native-matching
  permissive: true
  kind: kyverno-golden
  data: kyverno-golden
  what: a binding narrows the match constraints of its policy
  why: with Kyverno's command line it replaces them, and the policy meets objects that it is not about
  when: {policies.*.kind: ValidatingAdmissionPolicyBinding, expect.results.*.result: error}
  answer: "nothing"
- id: golden-native-params
  permissive: true
  kind: kyverno-golden
  data: kyverno-golden
  what: parameterNotFoundAction decides, and each selected parameter is evaluated on its own
  why: Kyverno's command line evaluates with a null or a list instead
  when: {policies.*.spec.paramRef: "*"}
  answer: " |  | "
- id: golden-native-failure-policy
  permissive: true
  kind: kyverno-golden
  data: kyverno-golden
  what: an evaluation error under failurePolicy Ignore is a skip that tells the error
  why: the API server lets the object pass
  when: {policies.*.kind: ValidatingAdmissionPolicy, policies.*.spec.failurePolicy: Ignore}
  answer: "skip (expression '"
- id: golden-native-compile-errors
  permissive: true
  kind: kyverno-golden
  data: kyverno-golden
  what: a policy that does not compile is an input error, not a result for each resource
  why: an API server does not store it
  when: {policies.*.kind: ValidatingAdmissionPolicy, expect.results.*.message: "compilation error: *"}
  answer: ": nothing"
- id: apply-without-binding
  kind: apply
  data: apiserver
  what: a policy without a binding is evaluated by apply as if bound with [Deny], with a warning
  why: authors look at a policy before there is a binding; the API server does not evaluate it
  when: {policies.*.kind: "*AdmissionPolicy", policies.*.spec.policyName: null}
  answer: "server allows; ours: ["
- id: apply-without-namespace
  permissive: true
  kind: apply
  data: apiserver
  what: a Namespace that is not among the inputs is unknown, and not missing
  why: a folder of manifests is no cluster; the API server knows that there is no such Namespace and refuses the request
  when: {expect.status.message: '*namespaces "*" not found*'}
  answer: 'not found; ours: '
- id: apply-without-service-account
  permissive: true
  kind: apply
  data: apiserver-2026-12
  what: a service account that is not among the inputs is taken to exist
  why: a folder of manifests is no cluster; the API server knows that there is no such account and refuses the Pod
  when: {expect.status.message: '*serviceaccount "*" not found'}
  answer: 'not found; ours: allowed'
- id: golden-missing-members
  kind: kyverno-golden
  data: kyverno-golden/kyverno-cli
  what: a native binding without a member that the API server requires is evaluated, and the run ends with status 2
  why: a cluster would refuse the file; Kyverno's command line does not look
  when: {documents.*.kind: "*AdmissionPolicyBinding", documents.*.spec.paramRef.parameterNotFoundAction: null}
  answer: "apply exit 2 "
- id: golden-versions-that-are-gone
  kind: kyverno-golden
  data: kyverno-golden/kyverno-cli
  what: an object of a version that servers have no more ends apply with status 2 when policies are about its kind
  why: no cluster takes the object, and native policies do not see it; Kyverno's command line does not look
  when: {documents.*.apiVersion: [networking.k8s.io/v1beta1, extensions/v1beta1, batch/v1beta1, policy/v1beta1, apps/v1beta1, apps/v1beta2]}
  answer: "apply exit 2 "
- id: golden-misspelt-kinds
  kind: kyverno-golden
  data: kyverno-golden
  what: a rule about a kind in the wrong case ends apply with status 2
  why: it is plain what was meant, and the rule never matches; Kyverno's command line says nothing
  when: {policies.**.kinds.*: [pod, deployment, service, configmap, namespace, secret, ingress]}
  answer: "apply exit 2 "
- id: condition-numbers
  permissive: true
  kind: conditions
  data: kyverno-conditions
  what: numbers of conditions compare by value, and all their digits count
  why: >-
    Kyverno prints a long number with an exponent or drops its last digits, by where it comes from and
    which rule it is: the same user ID is in a list in one rule and not in it in the next
  when: {key: "???????*", value: ["*00*"]}
  answer: ["holds", "does not hold"]
- id: condition-numbers-of-requests
  permissive: true
  kind: conditions
  data: kyverno-conditions
  what: a number of a request is in a list, or equal inside of a map, if it has the same value there
  why: Kyverno's numbers of requests are of another type than those of policies in some rules
  when: {conditions.**.key: "*{{*", conditions.**.value: ["*00000*", "{*"]}
  answer: ["holds", "does not hold"]
- id: condition-numbers-in-maps
  permissive: true
  kind: conditions
  data: kyverno-conditions
  what: 1 and 1.0 are equal inside of maps and lists, too
  why: how a number was written decides nothing anywhere else
  when: {operator: "NotEquals", key: "{*", value: "{*"}
  answer: "does not hold"
- id: not-in-its-only-member
  permissive: true
  kind: conditions
  data: kyverno-conditions
  what: NotIn does not hold for a list whose only member is the value
  why: Kyverno answers yes to In and to NotIn
  when: {operator: "NotIn", key: '["*"]'}
  answer: "does not hold"
- id: jmespath-sum-of-nothing
  kind: jmespath
  data: jmespath
  what: sum of an empty list is an error
  why: Kyverno puts a function of its own in the place of the standard one, and policies meet that
  when: {expression: "sum(`[]`)"}
  answer: "at least one element in the array is required"
- id: jmespath-digits
  permissive: true
  kind: jmespath
  data: jmespath-kyverno
  what: a number that is used as a text has all its digits
  why: Kyverno makes it a 32-bit number first, so that 123456789 becomes 123456790
  when: {expression: ["*regex_replace_all*", "object_from_lists(*"]}
  answer: "789"
- id: jmespath-digits-in-patterns
  permissive: true
  kind: jmespath
  data: jmespath-kyverno
  what: a pattern meets all digits of a number
  why: the same rounding to 32 bits makes Kyverno's answer false
  when: {expression: "pattern_match(*"}
  answer: "true"
- id: jmespath-integers
  permissive: true
  kind: jmespath
  data: jmespath-kyverno
  what: integers of 64 bits keep all digits
  why: Kyverno makes numbers of JSON doubles, which end at 53 bits
  when: {expression: "*parse_json(*"}
  answer: "9007199254740993"
- id: jmespath-average
  permissive: true
  kind: jmespath
  data: jmespath-kyverno
  what: the average of an empty list is null
  why: Kyverno divides by zero and fails when it writes the answer
  when: {expression: "avg(*", error: marshal}
  answer: "null"
- id: jmespath-panics
  permissive: true
  kind: jmespath
  data: jmespath-kyverno
  what: contains() finds objects and lists in a list
  why: Kyverno panics
  when: {expression: "*contains(*", error: panic}
  answer: "true"
- id: jmespath-values
  permissive: true
  kind: jmespath
  data: jmespath-kyverno
  what: what stands behind `.*` sees each member of an object once
  why: Kyverno also evaluates it on as many nulls as there are members
  when: {expression: "*.to_string(@)*"}
  answer: "["
- id: jmespath-round
  kind: jmespath
  data: jmespath-kyverno
  what: the error of round() for a negative number of decimals is a sentence
  why: Kyverno's text holds remains of a format
  when: {errorMessage: "*MISSING*"}
  answer: "argument is out of bounds"
- id: golden-missing-sources
  kind: kyverno-golden
  data: kyverno-golden
  what: a generate rule that cannot make its object is an error
  why: Kyverno's command line reports that it passed, and prints an empty object
  when: {policies.**.generate: "*", expect.results.*.result: pass}
  answer: ["error (source resource ", "error (variable substitution failed: ", "error (failed to evaluate list "]
- id: golden-missing-sources-of-suites
  kind: kyverno-golden
  data: kyverno-golden/kyverno-cli
  what: the same in apply, which knows no sources that only the test names
  why: Kyverno's command line reports that it passed, and prints an empty object
  when: {documents.**.generate.clone: "*"}
  answer: "error (source resource "
- id: data-is-never-code
  permissive: true
  kind: substitution
  data: variable-substitution
  what: braces that stand in data stay as they are
  why: >-
    Kyverno looks for variables in what filled a variable. A text in an object then runs as a part of the policy, an
    environment variable `{{ user_id }}` fails the rule, and a value that names itself never ends
  when: {data.**: "*{{*"}
  answer: "{{"
- id: backslashes-in-data
  permissive: true
  kind: substitution
  data: variable-substitution
  what: data that ends in a backslash does not switch off the variable behind it
  why: the same second look; what is a variable is decided when the policy is loaded
  when: {data.*: "*\\"}
  answer: "end"
- id: shallow-variables
  permissive: true
  kind: substitution
  data: variable-substitution
  what: "`{{- x }}` is `{{ x }}`"
  why: >-
    the dash asks Kyverno not to look for variables in the value, which nobody does here; there it also switches off other
    variables of the text, and ends the process for values that are no text
  when: {document: "*{{-*"}
  answer: "A"
- id: variables-behind-letters
  permissive: true
  kind: substitution
  data: variable-substitution
  what: a variable may follow any letter
  why: Kyverno cuts one byte off in front of it, and leaves half of a letter such as é in the expression
  when: {expect.error: "*Unknown char: *ufffd*"}
  answer: "é"
- id: braces-in-variables
  permissive: true
  kind: substitution
  data: variable-substitution
  what: expressions with nested braces, or with braces in quotes, are variables
  why: Kyverno leaves them as text without a word
  when: {document: "{{*}}", expect.result: "{{*}}"}
  answer: '"'
- id: values-in-expressions
  permissive: true
  kind: substitution
  data: variable-substitution
  what: what fills a variable inside an expression is a value there, and never a piece of the expression
  why: with Kyverno a quote in a label ends the text of the policy, and what follows runs
  when: {document: "*{{*{{*}}*}}*"}
  answer: '"'
- id: names-in-texts
  permissive: true
  kind: substitution
  data: variable-substitution
  what: while an object is deleted, `request.object` in quotes stays text
  why: Kyverno replaces the words wherever they stand
  when: {document: "*'request.object'*"}
  answer: "false"
- id: place-of-anchors
  permissive: true
  kind: substitution
  data: variable-substitution
  what: "`{{@}}` below an anchor is the member that the anchor is about"
  why: Kyverno looks for a member whose name has the anchor
  when: {expect.error: '*Unknown key "=(*'}
  answer: ')":"'
- id: keys-renamed-twice
  permissive: true
  kind: substitution
  data: variable-substitution
  what: a key is filled once
  why: Kyverno changes a map while it walks through it, and may come by a second time
  when: {kyvernoVaries: "true"}
  answer: "{{"
- id: golden-cluster-scoped
  kind: kyverno-golden
  data: kyverno-golden/kyverno-cli
  what: an object of a kind that lives in no namespace has none, whatever its manifest says
  why: an API server drops it, too; Kyverno's command line shows what is written
  when: {documents.*.kind: Namespace, documents.*.metadata.namespace: "*"}
  answer: [": pass ()", ": nothing"]
- id: golden-empty-maps-stay
  kind: kyverno-golden
  data: kyverno-golden
  what: patches keep empty maps
  why: Kyverno makes of a volume `emptyDir {}` one without a type, which no API server takes
  when: {policies.**.patchStrategicMerge: "*:{}*"}
  answer: '"emptyDir":{}'
- id: golden-conditions-write-nothing
  kind: kyverno-golden
  data: kyverno-golden
  what: the condition of a patch on a member of the object asks and writes nothing
  why: Kyverno writes a member of the name `(data)` into the object
  when: {policies.**.patchStrategicMerge: ['{"(*)":{*', '{"<(*)":{*']}
  answer: "object default/"
- id: golden-anchors-of-each-element
  kind: kyverno-golden
  data: kyverno-golden
  what: "`+( )` in a list is resolved for each element"
  why: Kyverno resolves it for the first one, and then overwrites or leaves out members of the others
  when: {policies.**.patchStrategicMerge: "*[{*+(*"}
  answer: ["pass (mutated ", " object "]
- id: empty-maps-stay
  kind: kyverno-admission
  data: kyverno-admission
  what: patches keep empty maps
  why: Kyverno makes of a volume `emptyDir {}` one without a type, which no API server takes
  when: {policies.**.patchStrategicMerge: "*:{}*"}
  answer: '"emptyDir":{}'
- id: golden-element-index
  permissive: true
  kind: kyverno-golden
  data: kyverno-golden
  what: elementIndex is a number like every other
  why: in Kyverno it equals no number of an expression, and functions refuse it
  when: {policies.**.key: ["*elementIndex ==*", "*(elementIndex*"]}
  answer: "fail (validation failure: first)"
- id: golden-anchored-elements
  kind: kyverno-golden
  data: kyverno-golden
  what: a patch with several anchored elements changes all that they select
  why: Kyverno loses the containers of all but the last
  when: {policies.**.patchStrategicMerge.spec.containers: '*{"(*{"(*'}
  answer: '"name":"a"},{"'
- id: golden-data-is-never-code
  permissive: true
  kind: kyverno-golden
  data: kyverno-golden
  what: braces in an object are text
  why: Kyverno takes the text of an environment variable for a variable of the policy, and fails
  when: {resources.**.value: "*{{*"}
  answer: "pass (validation rule 'r' passed.)"
- id: numbers-compare-by-value
  permissive: true
  kind: kyverno-admission
  data: kyverno-admission
  what: numbers of an object compare by value in every rule, and functions take them
  why: >-
    In Kyverno's webhook a number is a float in the first rule about an object and an integer in all others, where
    it equals no number of an expression; a check that refuses as the first rule lets everything pass as the second
  when:
    policies.**.rules.**: ["*{{*`?*`*", "*{{*elementIndex*", "{{ request.object.spec.*"]
    notTarget: "numbers compare by value*"
  answer: ["says ", "does not refuse"]
- id: mutations-compare-numbers-by-value
  kind: kyverno-admission
  data: kyverno-admission
  what: the same in rules that mutate
  why: in Kyverno's webhook the second rule of a policy finds that 1000680000 is not 1000680000
  when: {policies.**.patchStrategicMerge.**: "*{{*`?*`*"}
  answer: '"true-true"'
- id: failures-that-a-policy-tolerates
  kind: kyverno-admission
  data: kyverno-admission
  what: a rule that fails under failurePolicy Ignore is left out alone; what other rules and policies change stays
  why: Kyverno drops all changes of the policy, and every policy that it evaluates later sees an empty object
  when: {policies.**.patchStrategicMerge: "*{{*", policies.*.spec.failurePolicy: Ignore, expect.warnings.*: "policy *"}
  answer: "patched: {"
- id: overrides-need-both
  kind: kyverno-admission
  data: kyverno-admission
  what: an override with namespaces and a selector is about the Namespaces that fit both, and blocks there
  why: Kyverno has two readers of overrides; where they disagree it evaluates the policy and only warns
  when:
    policies.**.validationFailureActionOverrides.*.namespaceSelector: "*"
    policies.**.validationFailureActionOverrides.*.namespaces: "*"
    expect.warnings.*: "policy *: validation error: *"
    expect.allowed: "true"
  exactly: "allowed"
- id: labels-of-namespaces-are-known
  permissive: true
  kind: kyverno-admission
  data: kyverno-admission
  what: the selector of an override is always asked
  why: Kyverno reads the labels of a Namespace only if a policy selects Namespaces by label in match or exclude
  when:
    policies.**.validationFailureActionOverrides.*.namespaceSelector: "*"
    expect.warnings.*: "policy *: validation error: *"
  answer: "was blocked due to the following policies"
- id: keys-are-sorted
  permissive: true
  kind: kyverno-admission
  data: kyverno-admission
  what: members of an object have an order
  why: Kyverno's order is random, and differs between two evaluations of one request
  when: {policies.**.message: "*{{*keys(*"}
  answer: 'keys=[\"clusterRoles\"'
- id: new-objects-are-not-there-yet
  permissive: true
  kind: kyverno-golden
  data: kyverno-golden/kyverno-policies
  what: look-ups do not find the object that is being created
  why: >-
    Kyverno's command line finds it among its inputs, so that a check for a second object with the same host or user refuses
    the first one. In a cluster, where Kyverno's own suites run the same policies, it is admitted
  when: {documents.**.urlPath: "/api*", apply.results.*.result: fail}
  answer: "pass (validation rule '"
- id: golden-changed-items-keep-their-place
  kind: [kyverno-golden, kyverno-admission]
  data: kyverno-golden
  what: an item of a list that a patch changes stays where it is
  why: Kyverno moves it to the front, and init containers run in the order of their list
  when: {policies.**.patchStrategicMerge: "*[{*"}
  answer: "in another order: "
- id: golden-unfilled-messages
  kind: kyverno-golden
  data: kyverno-golden
  what: a message with a variable that has no value is shown as it is written
  why: Kyverno's report says nothing at all then
  when: {policies.**.message: "*{{*"}
  answer: "{{"
- id: golden-patches-that-are-none
  kind: kyverno-golden
  data: kyverno-golden
  what: the error of a patch that is no text says what it is
  why: Kyverno calls the rule empty
  when: {policies.**.patchesJson6902: "*{{*", expect.results.*.message: "*empty mutate rule*"}
  answer: "patchesJson6902 must resolve to a string, got "
- id: jmespath-versions-that-are-none
  permissive: true
  kind: jmespath
  data: jmespath-kyverno
  what: semver_compare fails for a text that is no version
  why: Kyverno takes it for 0.0.0, so that it lies in every range without a lower end
  when: {expression: "*semver_compare(*"}
  answer: "is not a semantic version: "
- id: golden-rules-behind-a-failed-mutation
  kind: kyverno-golden
  data: kyverno-golden
  what: rules behind a mutation that failed are evaluated
  why: the failed rule leaves an empty object behind in Kyverno, which no other rule is about
  when: {policies.**.mutate: "*", expect.results.*.result: error}
  answer: ["fail (", "pass ("]
- id: golden-texts-are-sets-of-one
  permissive: true
  kind: kyverno-golden
  data: kyverno-golden
  what: the text "5" is a set of one for the operators that ask for members
  why: Kyverno reads it as JSON, finds no list, and then neither In nor NotIn holds
  when:
    policies.**.operator: ["*NotIn"]
    policies.**.value: ["0*", "1*", "2*", "3*", "4*", "5*", "6*", "7*", "8*", "9*", "true", "false"]
  answer: ["fail (", "skip (preconditions not met"]
- id: golden-loops-ask-preconditions
  kind: kyverno-golden
  data: kyverno-golden
  what: a generate rule with loops makes nothing while its preconditions do not hold
  why: Kyverno's command line says that the rule was skipped, and prints the objects
  when: {policies.**.generate.foreach: "*", policies.**.preconditions: "*", expect.results.*.result: skip}
  answer: ": nothing"
- id: golden-skipped-generation
  kind: kyverno-golden
  data: kyverno-golden
  what: a generate rule that was skipped says why
  why: Kyverno's report says nothing
  when: {policies.**.generate: "*", policies.**.preconditions: "*"}
  answer: "preconditions not met"
- id: golden-digits-of-integers
  kind: kyverno-golden
  data: kyverno-golden
  what: messages show all digits of an integer
  why: Kyverno's command line makes integers doubles, its webhook does not
  when: {policies.**.value: ["900719925474*", "922337203685*"], policies.**.message: "*{{*"}
  answer: ["900719925474099", "922337203685477"]

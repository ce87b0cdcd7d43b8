- id: binding-narrows
  about: A binding's `matchResources`
  peer: Kyverno's CLI uses the binding's `matchResources` instead of the policy's `matchConstraints`
  what: In Portcullis, a native policy applies only to objects that match both its `matchConstraints` and the `matchResources` of its binding
  reason: The API server also requires both to match
  advice: If the binding names resources that the policy lacks, add them to the policy's `matchConstraints`
  directions: [admits-more]
  scope: offline
  recorded:
    - id: golden-native-matching
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.*.kind: ValidatingAdmissionPolicyBinding, expect.results.*.result: error}
      answer: "nothing"
- id: native-parameters
  about: Parameters of a native policy
  peer: Kyverno's CLI evaluates the policy only once. It sets `params` to the list of all selected objects, or to null if there are none
  what: If a binding selects several parameter objects, Portcullis evaluates the native policy once for each of them. If the binding selects none, its `parameterNotFoundAction` decides
  reason: The API server also evaluates the policy once for each parameter object
  advice: "Write the policy for a single parameter object. Do not read the whole list from `params.items`: that works in offline runs of Portcullis, but not in a cluster"
  directions: [admits-more, denies-more]
  scope: offline
  recorded:
    - id: golden-native-params
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.*.spec.paramRef: "*"}
      answer: " |  | "
- id: native-ignored-errors
  about: "An error of a native policy under `failurePolicy: Ignore`"
  peer: Kyverno's CLI gives the result `error`
  what: "If a native policy with `failurePolicy: Ignore` ends in an error, Portcullis gives the result `skip` and shows the error's message"
  reason: The API server would admit the object
  advice: Expect `skip` in your tests
  directions: [admits-more]
  scope: offline
  recorded:
    - id: golden-native-failure-policy
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.*.kind: ValidatingAdmissionPolicy, policies.*.spec.failurePolicy: Ignore}
      answer: "skip (expression '"
- id: mutating-versions
  about: The API versions of MutatingAdmissionPolicy
  peer: Kyverno's CLI reads only v1alpha1
  what: Portcullis reads a MutatingAdmissionPolicy in the versions v1, v1beta1 and v1alpha1
  reason: The API server serves all three
  directions: [other-object]
  recorded:
    - id: golden-mutating-versions
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.*.kind: MutatingAdmissionPolicy, policies.*.apiVersion: [admissionregistration.k8s.io/v1, admissionregistration.k8s.io/v1beta1]}
      answer: "mutation is successfully applied"
- id: native-compile-errors
  about: A native policy that does not compile
  peer: Kyverno's CLI gives the result `error` for each resource instead
  what: If an expression of a native policy does not compile, Portcullis reports that once as invalid input, and exits with status 2
  reason: The API server would not store the policy
  advice: Correct the expression
  directions: [admits-more]
  scope: offline
  recorded:
    - id: golden-native-compile-errors
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.*.kind: ValidatingAdmissionPolicy, expect.results.*.message: "compilation error: *"}
      answer: ": nothing"
- id: native-missing-fields
  about: A native policy or binding that lacks a required field, such as `validationActions`
  peer: Kyverno's CLI accepts the policy or binding
  what: If a native policy or binding lacks a required field, `portcullis apply` and `check` report an input error. `portcullis test` warns, and fills in a default
  reason: The API server would not store it
  advice: Add the field
  directions: [denies-more]
  recorded:
    - id: golden-missing-members
      kind: kyverno-golden
      data: kyverno-golden/kyverno-cli
      when: {documents.*.kind: "*AdmissionPolicyBinding", documents.*.spec.paramRef.parameterNotFoundAction: null}
      answer: "apply exit 2 "

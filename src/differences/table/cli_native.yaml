- id: binding-narrows
  about: A binding's `matchResources`
  what: they narrow the policy's constraints; in Kyverno's CLI they replace them
  reason: As in the API server
  directions: [admits-more]
  recorded:
    - id: golden-native-matching
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.*.kind: ValidatingAdmissionPolicyBinding, expect.results.*.result: error}
      answer: "nothing"
- id: native-parameters
  about: Parameters of a native policy
  what: they are evaluated one by one, with `parameterNotFoundAction`, and each also has the list as `items`; Kyverno's CLI evaluates once, with null or a list
  reason: As in the API server
  directions: [admits-more, denies-more]
  recorded:
    - id: golden-native-params
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.*.spec.paramRef: "*"}
      answer: " |  | "
- id: native-ignored-errors
  about: "An error of a native policy under `failurePolicy: Ignore`"
  what: it is a skip with the error's message; Kyverno's CLI reports an error
  reason: As in the API server
  directions: [admits-more]
  recorded:
    - id: golden-native-failure-policy
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.*.kind: ValidatingAdmissionPolicy, policies.*.spec.failurePolicy: Ignore}
      answer: "skip (expression '"
- id: mutating-versions
  about: MutatingAdmissionPolicy
  what: v1, v1beta1 and v1alpha1 are read; Kyverno's CLI reads only v1alpha1
  reason: As in the API server
  directions: [other-object]
  recorded:
    - id: golden-mutating-versions
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.*.kind: MutatingAdmissionPolicy, policies.*.apiVersion: [admissionregistration.k8s.io/v1, admissionregistration.k8s.io/v1beta1]}
      answer: "mutation is successfully applied"
- id: native-compile-errors
  about: A native policy that does not compile
  what: it is one input error, with status 2; Kyverno's CLI has an error for each resource
  reason: The API server would not store it
  directions: [admits-more]
  recorded:
    - id: golden-native-compile-errors
      kind: kyverno-golden
      data: kyverno-golden
      when: {policies.*.kind: ValidatingAdmissionPolicy, expect.results.*.message: "compilation error: *"}
      answer: ": nothing"
- id: native-missing-fields
  about: A missing required field, such as `validationActions`
  what: it is defaulted, and an input error in `apply` and `check` or a warning in `test`; Kyverno's CLI accepts it
  reason: The API server would not store it
  directions: [denies-more]
  recorded:
    - id: golden-missing-members
      kind: kyverno-golden
      data: kyverno-golden/kyverno-cli
      when: {documents.*.kind: "*AdmissionPolicyBinding", documents.*.spec.paramRef.parameterNotFoundAction: null}
      answer: "apply exit 2 "

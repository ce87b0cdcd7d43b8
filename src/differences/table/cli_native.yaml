- id: binding-narrows
  about: A binding's `matchResources`
  peer: In Kyverno's CLI they replace the policy's `matchConstraints`
  what: In Portcullis they narrow the policy's `matchConstraints`
  reason: The API server does the same
  advice: Add the resources to the policy itself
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
  peer: Kyverno's CLI evaluates the policy once, with null or with a list as `params`
  what: Portcullis evaluates the policy for each parameter, and follows `parameterNotFoundAction`. Each parameter also has the whole list as `items`
  reason: The API server also evaluates them one by one
  advice: Write the policy for a single parameter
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
  peer: Kyverno's CLI reports an error
  what: Portcullis reports a skip, with the error's message
  reason: The API server admits the object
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
  what: Portcullis reads v1, v1beta1 and v1alpha1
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
  peer: Kyverno's CLI reports an error for each resource
  what: Portcullis reports one input error, and exits with 2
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
  peer: Kyverno's CLI accepts it
  what: Portcullis reports an input error in `apply` and `check`. In `test` it warns, and fills in a default
  reason: The API server would not store it
  advice: Add the field
  directions: [denies-more]
  recorded:
    - id: golden-missing-members
      kind: kyverno-golden
      data: kyverno-golden/kyverno-cli
      when: {documents.*.kind: "*AdmissionPolicyBinding", documents.*.spec.paramRef.parameterNotFoundAction: null}
      answer: "apply exit 2 "

# Valid policies with an expression in every field that takes one. tests/cli/broken_expressions_test.py breaks each in turn.
apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: classic}
spec:
  background: false
  webhookConfiguration: {matchConditions: &named [{name: c, expression: "true"}]}
  rules:
    - name: cel
      match: &match {any: [{resources: {kinds: [ConfigMap], operations: [CREATE]}}]}
      celPreconditions: *named
      validate:
        cel:
          variables: *named
          expressions: [{expression: variables.c, messageExpression: "'no'"}]
          auditAnnotations: [{key: a, valueExpression: "'a'"}]
    - name: validate
      match: *match
      context: &context
        - {name: a, apiCall: {urlPath: /api/v1/pods, jmesPath: items}}
        - {name: b, globalReference: {name: entry, jmesPath: items}}
        - {name: c, imageRegistry: {reference: app, jmesPath: image}}
        - {name: d, variable: {jmesPath: 'request.object.data."{{ request.name }}"'}}
      preconditions: &conditions {all: [{key: "{{ request.object.data.{{ request.name }} }}", operator: Equals, value: a}]}
      reportProperties: {name: "{{ request.name }}"}
      validate:
        message: "{{ request.name }}"
        foreach: [{list: a, context: *context, foreach: [{list: b, deny: {conditions: *conditions}}]}]
    - name: mutate
      match: *match
      mutate:
        targets: [{apiVersion: v1, kind: Secret, namespace: a, name: "{{ request.name }}", context: *context}]
        foreach:
          - {list: request.object.data.*, context: *context, patchStrategicMerge: {data: {"{{ element }}": a}}}
          - {list: request.object.data.*, patchesJson6902: '[{"op": "add", "path": "/data/a", "value": "{{ element }}"}]'}
    - name: generate
      match: *match
      generate:
        foreach: [{list: request.object.data.*, context: *context, apiVersion: v1, kind: Secret, namespace: a, name: a, data: {type: "{{ element }}"}}]
    - name: images
      match: *match
      imageExtractors: {ConfigMap: [{path: /data/image, jmesPath: "trim_prefix(@, 'docker://')"}]}
      verifyImages:
        - imageReferences: ["*"]
          failureAction: Enforce
          mutateDigest: false
          attestors: [{entries: [{keys: {secret: {name: key, namespace: a}}}]}]
          attestations: [{name: scan, type: scan, conditions: [{all: [{key: "{{ scanner }}", operator: Equals, value: a}]}]}]
          validate: {message: "{{ scan.scanner }}", deny: {conditions: *conditions}}
---
apiVersion: kyverno.io/v2
kind: PolicyException
metadata: {name: classic, namespace: a}
spec:
  exceptions: [{policyName: classic, ruleNames: [cel]}]
  match: {any: [{resources: {kinds: [ConfigMap]}}]}
  conditions: {all: [{key: "{{ request.object.data.a }}", operator: Equals, value: "{{ request.object.data.b }}"}]}
---
apiVersion: kyverno.io/v2
kind: ClusterCleanupPolicy
metadata: {name: cleanup}
spec:
  schedule: 0 * * * *
  match: {any: [{resources: {kinds: [ConfigMap]}}]}
  context:
    - {name: a, apiCall: {urlPath: "/api/v1/namespaces/{{ target.metadata.namespace }}", jmesPath: metadata}}
    - {name: b, globalReference: {name: entry, jmesPath: items}}
    - {name: d, variable: {jmesPath: target.data}}
  conditions: {all: [{key: "{{ target.data.a }}", operator: Equals, value: a}]}
---
apiVersion: kyverno.io/v2
kind: GlobalContextEntry
metadata: {name: entry}
spec:
  kubernetesResource: {group: apps, version: v1, resource: deployments}
  projections:
    - {name: names, jmesPath: "[].metadata.name"}
    - {name: count, expression: size(object)}
---
apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata: {name: validating}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]}
  matchConditions: &named [{name: c, expression: "true"}]
  variables: *named
  validations: [{expression: variables.c, messageExpression: "'no'"}]
  auditAnnotations: [{key: a, valueExpression: "'a'"}]
---
apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata: {name: json}
spec:
  evaluation: {mode: JSON}
  matchConditions: &named [{name: c, expression: "true"}]
  variables: *named
  validations: [{expression: variables.c, messageExpression: "'no'"}]
---
apiVersion: policies.kyverno.io/v1
kind: PolicyException
metadata: {name: cel, namespace: a}
spec:
  policyRefs: [{name: validating, kind: ValidatingPolicy}]
  matchConditions: [{name: c, expression: "true"}]
  validations: [{expression: "true", messageExpression: "'no'"}]
---
apiVersion: policies.kyverno.io/v1
kind: MutatingPolicy
metadata: {name: mutating}
spec:
  matchConstraints: {resourceRules: &rules [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]}
  matchConditions: &named [{name: c, expression: "true"}]
  variables: *named
  evaluation: {mutateExisting: {enabled: true}}
  targetMatchConstraints: {resourceRules: *rules, expression: "resource.Get('v1', 'configmaps', 'a', 'a')"}
  targetMatchConditions: *named
  mutations:
    - {patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{immutable: variables.c}"}}
    - {patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'remove', path: '/data'}]"}}
  auditAnnotations: [{key: a, valueExpression: "'a'"}]
---
apiVersion: policies.kyverno.io/v1
kind: GeneratingPolicy
metadata: {name: generating}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]}
  matchConditions: &named [{name: c, expression: "true"}]
  variables: *named
  generate:
    - expression: generator.Apply('a', [resource.Get('v1', 'secrets', 'b', 'c')])
    - template:
        interpolate: cel
        value: |
          apiVersion: v1
          kind: Secret
          metadata: {name: a, namespace: a}
          immutable: (( variables.c ))
  auditAnnotations: [{key: a, valueExpression: "'a'"}]
---
apiVersion: policies.kyverno.io/v1
kind: DeletingPolicy
metadata: {name: deleting}
spec:
  schedule: 0 * * * *
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [configmaps]}]}
  variables: [{name: c, expression: "true"}]
  conditions: [{name: c, expression: variables.c}]
---
apiVersion: policies.kyverno.io/v1
kind: ImageValidatingPolicy
metadata: {name: images}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]}
  matchConditions: &named [{name: c, expression: "true"}]
  matchImageReferences: [{expression: "ref != ''"}]
  images: [{name: data, expression: "[string(object.data.image)]"}]
  variables: *named
  attestors:
    - {name: a, cosign: {key: &text {expression: "'text'"}}}
    - {name: b, cosign: {certificate: {cert: *text, certChain: *text}}}
    - {name: c, cosign: {keyless: {identities: [{issuer: a, subjectExpression: "'a'"}]}, trustedRoot: *text}}
    - {name: d, notary: {certs: *text, tsaCerts: *text}}
  validations: [{expression: variables.c, messageExpression: "'no'"}]
  auditAnnotations: [{key: a, valueExpression: "'a'"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: native}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]}
  matchConditions: &named [{name: c, expression: "true"}]
  variables: *named
  validations: [{expression: variables.c, messageExpression: "'no'"}]
  auditAnnotations: [{key: a, valueExpression: "'a'"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: native}
spec:
  reinvocationPolicy: Never
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]}
  matchConditions: &named [{name: c, expression: "true"}]
  variables: *named
  mutations:
    - {patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{immutable: variables.c}"}}
    - {patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'remove', path: '/data'}]"}}

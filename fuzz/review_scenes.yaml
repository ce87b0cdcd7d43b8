# The policies, objects and answers to look-ups of review_fuzz and hollow_replay.
parts:
  # A scene that uses &pods or &podKinds runs a second time, with the wider form.
  - &pods {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
  - &wide-pods {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*/*"]}]}
  - &podKinds {any: [{resources: {kinds: [Pod]}}]}
  - &wide-podKinds {any: [{resources: {kinds: [Pod, Pod/*, Deployment, Rollout]}}]}
  - &rule {name: r, match: *podKinds}
  - &enforced {background: false, validationFailureAction: Enforce}
  - &classic {apiVersion: kyverno.io/v1, kind: ClusterPolicy, metadata: {name: shop}}
  - &validating {apiVersion: policies.kyverno.io/v1, kind: ValidatingPolicy, metadata: {name: shop}}
  - &mutating {<<: *validating, kind: MutatingPolicy}
  - &native {apiVersion: admissionregistration.k8s.io/v1, metadata: {name: shop}}
  - &rollouts {podControllers: {controllers: [rollouts.v1.example.com]}}
  - &safe {expression: "object.spec.containers.all(c, !has(c.securityContext))", messageExpression: "'no ' + object.kind"}
  - &mesh {name: shop, namespace: shop, annotations: {portcullis/containers: mesh=x.invalid/mesh, portcullis/namespaces: shop}}
  - &classicException
    apiVersion: kyverno.io/v2
    kind: PolicyException
    metadata: *mesh
    spec: {match: *podKinds, exceptions: [{policyName: "containers:shop", ruleNames: ["*"]}]}
  - &celException
    apiVersion: policies.kyverno.io/v1
    kind: PolicyException
    metadata: *mesh
    spec: {policyRefs: [{name: "containers:shop", kind: ValidatingPolicy}]}
  - &copyLabels {patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{metadata: Object.metadata{labels: object.metadata.annotations}}"}}
  - &addVolume {patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/spec/volumes/-', value: object.spec.extra}]"}}
  - &metadata {name: shop, namespace: shop, finalizers: [a.b/c], labels: {a: b}, annotations: {c: d, kyverno.io/verify-images: "{}"}}
  - &podSpec
    extra: []
    securityContext: {sysctls: [{name: a}]}
    volumes: [{name: v, hostPath: {path: /}}]
    containers:
      - {name: app, image: x.invalid/app, ports: [{hostPort: 1}]}
      - {name: mesh, image: x.invalid/mesh, securityContext: {privileged: true, capabilities: {add: [NET_ADMIN]}}}
  - &template {metadata: {labels: {a: b}, annotations: {c: d, kyverno.io/verify-images: "{}"}}, spec: *podSpec}

objects:
  - {apiVersion: v1, kind: Pod, metadata: *metadata, spec: *podSpec}
  - {apiVersion: apps/v1, kind: Deployment, metadata: *metadata, spec: {template: *template}}
  - {apiVersion: example.com/v1, kind: Rollout, metadata: *metadata, spec: {template: *template}}

answers:
  namespace: {apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {a: b}}}
  object: &stored {apiVersion: v1, kind: ConfigMap, metadata: {<<: *metadata, ownerReferences: [{name: a}]}, data: {a: b}}
  list: {apiVersion: v1, kind: ConfigMapList, items: [*stored]}
  resource: {group: "", version: v1, resource: configmaps}
  http: {statusCode: 200, body: {a: b}}
  image: {image: x.invalid/app, manifest: {layers: [{size: 1}]}, configData: {config: {User: a}}}

# Each scene runs alone, so that no other policy can deny first.
scenes:
  pattern:
    - <<: *classic
      spec:
        <<: *enforced
        rules: [{<<: *rule, validate: {pattern: {spec: {containers: [{(name): "*", =(securityContext): {=(privileged): false}}]}}}}]
    - *classicException
  pod-security:
    - <<: *classic
      spec:
        <<: *enforced
        rules: [{<<: *rule, validate: {podSecurity: {level: restricted, exclude: [{controlName: Capabilities, images: ["*"]}]}}}]
    - *classicException
  deny-each:
    - <<: *classic
      spec:
        <<: *enforced
        rules:
          - <<: *rule
            validate: {foreach: [{list: request.object.spec.containers, deny: {conditions: {any: [{key: "{{element.name}}", operator: AnyIn, value: [mesh]}]}}}]}
    - *classicException
  classic-cel:
    - {<<: *classic, spec: {<<: *enforced, rules: [{<<: *rule, validate: {cel: {expressions: [*safe]}}}]}}
    - *classicException
  merge-each:
    - <<: *classic
      spec:
        rules:
          - <<: *rule
            mutate: {foreach: [{list: request.object.spec.containers, patchStrategicMerge: {spec: {containers: [{name: "{{element.name}}", +(tty): true}]}}}]}
  merge:
    - <<: *classic
      spec:
        rules:
          - <<: *rule
            mutate: {patchStrategicMerge: {metadata: {labels: "{{request.object.metadata.annotations}}"}, spec: {volumes: "{{request.object.spec.extra}}"}}}
  merge-anything:
    - {<<: *classic, spec: {rules: [{<<: *rule, mutate: {patchStrategicMerge: "{{request.object.spec.extra}}"}}]}}
  classic-patch:
    - {<<: *classic, spec: {rules: [{<<: *rule, mutate: {patchesJson6902: "- op: add\n  path: /spec/a\n  value: {{request.object.spec.extra}}"}}]}}
  verify-images:
    - <<: *classic
      spec:
        <<: *enforced
        rules:
          - <<: *rule
            imageExtractors: {Rollout: [{path: /spec/template/spec/containers/*, value: image, key: name}]}
            verifyImages: [{imageReferences: ["*"], mutateDigest: false}]
  validating:
    - {<<: *validating, spec: {matchConstraints: *pods, validations: [*safe]}}
    - *celException
  custom-workload:
    - {<<: *validating, spec: {matchConstraints: *pods, validations: [*safe], autogen: *rollouts}}
    - *celException
  image-validating:
    - <<: *validating
      kind: ImageValidatingPolicy
      spec:
        matchConstraints: *pods
        autogen: *rollouts
        images: [{name: all, expression: "object.spec.containers.map(c, c.image)"}]
        validations: [{expression: size(images.all) == 1}]
        matchImageReferences: [{glob: "*"}]
        attestors: [{name: a, notary: {certs: {value: x}}}]
        validationConfigurations: {mutateDigest: false, verifyDigest: false}
  apply-configuration:
    - {<<: *mutating, spec: {matchConstraints: *pods, mutations: [*copyLabels]}}
  json-patch:
    - {<<: *mutating, spec: {matchConstraints: *pods, mutations: [*addVolume]}}
  patch-gives-list:
    - <<: *mutating
      spec:
        matchConstraints: *pods
        mutations: [{patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'replace', path: '', value: object.spec.containers.map(c, c.name)}]"}}]
  mutation-gives-anything:
    - <<: *mutating
      spec:
        matchConstraints: *pods
        mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: "([Object{}] + dyn([object.spec.extra]))[1]"}}]
  native-mutating:
    - {<<: *native, kind: MutatingAdmissionPolicy, spec: {matchConstraints: *pods, reinvocationPolicy: IfNeeded, mutations: [*copyLabels, *addVolume]}}
  parameters:
    - <<: *native
      kind: ValidatingAdmissionPolicy
      spec:
        matchConstraints: *pods
        paramKind: {apiVersion: v1, kind: ConfigMap}
        validations: [{expression: params.data.a == namespaceObject.metadata.labels.a}, *safe]
    - <<: *native
      kind: ValidatingAdmissionPolicyBinding
      spec:
        policyName: shop
        validationActions: [Deny]
        paramRef: {selector: {}, parameterNotFoundAction: Deny}
        matchResources: {namespaceSelector: {matchLabels: {a: b}}}
  context:
    - <<: *classic
      spec:
        <<: *enforced
        rules:
          - <<: *rule
            exclude: {any: [{resources: {namespaceSelector: {matchLabels: {a: c}}}}]}
            context:
              - {name: map, configMap: {name: shop, namespace: shop}}
              - {name: names, apiCall: {urlPath: /api/v1/configmaps, jmesPath: "items[].metadata.name"}}
              - {name: remote, apiCall: {service: {url: "https://x.invalid"}}}
              - {name: cached, globalReference: {name: all}}
              - {name: app, imageRegistry: {reference: x.invalid/app}}
            validate: {deny: {conditions: {any: [{key: "{{ [map.data.a, remote.a, cached.kind, app.configData] }}", operator: AnyIn, value: "{{ names }}"}]}}}
  cel-look-ups:
    - <<: *validating
      spec:
        matchConstraints: *pods
        validations:
          - expression: resource.Get('v1', 'configmaps', 'shop', 'shop').data.a == namespaceObject.metadata.labels.a
          - expression: dyn(resource.List('v1', 'configmaps', 'shop')).items.all(item, item.data.a == 'b')
          - expression: http.Get('https://x.invalid').body.a == 'b' && globalContext.Get('all', '').kind != ''
          - expression: image.GetMetadata('x.invalid/app').manifest.layers.size() == 1
  classic-follow-up:
    - <<: *classic
      spec:
        rules:
          - {<<: *rule, name: clone, generate: {apiVersion: v1, kind: ConfigMap, name: a, namespace: b, synchronize: true, clone: {namespace: shop, name: shop}}}
          - {<<: *rule, name: clone-list, generate: {namespace: b, cloneList: {namespace: shop, kinds: [v1/ConfigMap]}}}
          - {<<: *rule, name: data, generate: {apiVersion: v1, kind: ConfigMap, name: a, namespace: b, data: {metadata: "{{request.object.metadata}}"}}}
          - <<: *rule
            mutate:
              targets: [{apiVersion: v1, kind: ConfigMap}, {apiVersion: v1, kind: ConfigMap, namespace: shop, name: shop}]
              patchStrategicMerge: {metadata: {labels: "{{target.data}}"}}
  cel-follow-up:
    - <<: *validating
      kind: GeneratingPolicy
      spec:
        matchConstraints: *pods
        generate:
          - expression: generator.Apply('b', [resource.Get('v1', 'configmaps', 'shop', 'shop')])
          - expression: generator.Apply('b', [resource.List('v1', 'configmaps', 'shop')])
    - <<: *mutating
      spec:
        matchConstraints: *pods
        targetMatchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [configmaps]}]}
        mutations: [*copyLabels]
    - {<<: *validating, kind: DeletingPolicy, spec: {matchConstraints: *pods, schedule: "* * * * *", conditions: [{name: a, expression: has(object.spec.extra)}]}}

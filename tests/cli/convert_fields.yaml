# What `convert` does with each field of the classic kinds. convert_fields_test.py converts an example without and with the field's value.
#
#   kept: VALUE                      the new policies change
#   warned: VALUE, says: TEXT        they stay the same, and a note has the text
#   declined: VALUE, says: TEXT      the policy is not converted; this covers the fields below it too
#   invalid: VALUE, says: TEXT       the policy does not load
#   ignored: VALUE, because: REASON  nothing changes, and the reason says why nothing is lost
#
#   like: TABLE       the fields below it are those of that table, and the same code converts them
#   also: {FIELD: ..} replaces these fields together with it, where a valid policy needs that
#   native: REASON    `--to native` ignores the field, and the reason says why nothing is lost
#
# A table or one of its entries prepares both conversions with these keys, in this order:
#
#   example: NAME         the specs to start from
#   in: {PATH: VALUE}     replaces other parts of the example
#   start: VALUE          replaces the table
#   with: {FIELD: VALUE}  replaces fields of the table
#
# A path leads through the first item of each list, and null removes a field.

values:
  - &maps {any: [{resources: {kinds: [ConfigMap]}}]}
  - &pods {any: [{resources: {kinds: [Pod]}}]}
  - &named {any: [{resources: {names: [a]}}]}
  - &selector {matchLabels: {a: b}}
  - &pattern {data: {a: b}}
  - &patch {metadata: {labels: {a: b}}}
  - &json_patch '[{"op": "add", "path": "/data/a", "value": "c"}]'
  - &condition {key: "{{ request.namespace }}", operator: Equals, value: a}
  - &conditions {all: [*condition]}
  - &variable_a [{name: v, variable: {value: a}}]
  - &variable_b [{name: v, variable: {value: b}}]
  - &reads_variable {all: [{key: "{{ request.namespace }}", operator: Equals, value: "{{ v }}"}]}
  - &expressions [{name: a, expression: "request.name != 'a'"}]
  - &key |
    -----BEGIN PUBLIC KEY-----
    MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEwLukMfRNI9HXMIfYfGbh175LD3ht
    MVnsIcoRaF0jNnrKnBdIR3YOBse/Oy6aS3YmtkIOCqB+CQ57H1P5nOSCFQ==
    -----END PUBLIC KEY-----
  - &signers [{entries: [{keys: {publicKeys: *key}}]}]
  - &other_signers [{entries: [{keys: {kms: "awskms:///a"}}]}]

examples:
  validate:
    policy: {background: false, rules: [{name: r, match: *maps, validate: {pattern: *pattern}}]}
  deny:
    policy: {background: false, rules: [{name: r, match: *maps, validate: {deny: {conditions: *conditions}}}]}
  context:
    policy: {background: false, rules: [{name: r, match: *maps, context: *variable_a, validate: {deny: {conditions: *reads_variable}}}]}
  cel:
    policy: {rules: [{name: r, match: *maps, validate: {cel: {expressions: [{expression: has(object.data)}]}}}]}
  pod security:
    policy: {rules: [{name: r, match: *pods, validate: {podSecurity: {level: baseline, version: latest}}}]}
  validate each:
    policy:
      rules: [{name: r, match: *pods, validate: {foreach: [{list: request.object.spec.containers, deny: {conditions: *conditions}}]}}]
  mutate:
    policy: {rules: [{name: r, match: *maps, mutate: {patchStrategicMerge: *patch}}]}
  mutate each:
    policy: {rules: [{name: r, match: *pods, mutate: {foreach: [{list: request.object.spec.containers, patchStrategicMerge: *patch}]}}]}
  mutate existing:
    policy: {rules: [{name: r, match: *maps, mutate: {targets: [{apiVersion: v1, kind: Secret}], patchStrategicMerge: *patch}}]}
  generate:
    policy: {rules: [{name: r, match: *maps, generate: {apiVersion: v1, kind: Secret, name: a, namespace: a, data: {type: a}}}]}
  clone:
    policy: {rules: [{name: r, match: *maps, generate: {apiVersion: v1, kind: Secret, name: a, namespace: a, clone: {name: a, namespace: b}}}]}
  clone list:
    policy: {rules: [{name: r, match: *maps, generate: {namespace: a, cloneList: {kinds: [v1/Secret], namespace: b}}}]}
  generate each:
    policy:
      rules:
        - name: r
          match: *pods
          generate: {foreach: [{list: request.object.spec.containers, apiVersion: v1, kind: Secret, name: a, namespace: a, data: {type: a}}]}
  images:
    policy: {rules: [{name: r, match: *pods, verifyImages: [{imageReferences: ["*"], attestors: *signers}]}]}
  exception:
    policy: {rules: [{name: r, match: *maps, validate: {pattern: *pattern}}]}
    exception: {exceptions: [{policyName: p, ruleNames: [r]}], match: *named}
  cleanup:
    cleanup: {schedule: "0 3 * * *", match: *maps}

# The examples that `--to native` converts.
native: [validate, deny, context, cel, pod security, validate each, mutate, mutate each, exception]

tables:
  - table: policy
    example: validate
    fields:
      admission: {kept: false, example: cel}
      applyRules:
        declined: One
        says: none can stop the next
        with: {rules: [{name: r, match: *maps, validate: {pattern: *pattern}}, {name: s, match: *maps, validate: {pattern: *pattern}}]}
      background: {kept: true, native: a native policy has no background scans}
      emitWarning: {kept: true}
      failurePolicy: {kept: Ignore}
      generateExisting: {kept: true, example: generate}
      generateExistingOnPolicyUpdate: {invalid: true, says: remove the deprecated field, example: generate}
      mutateExistingOnPolicyUpdate: {warned: true, says: only on requests, example: mutate existing}
      schemaValidation: {ignored: false, because: Kyverno no longer reads it}
      useServerSideApply: {kept: true, example: generate}
      validationFailureAction: {kept: Enforce}
      validationFailureActionOverrides: {kept: [{action: Enforce, namespaces: [a]}], like: policy.rules.validate.failureActionOverrides}
      webhookTimeoutSeconds: {kept: 5, native: a native policy has no webhook}
  - table: policy.webhookConfiguration
    example: validate
    fields:
      failurePolicy: {kept: Ignore}
      timeoutSeconds: {kept: 5, native: a native policy has no webhook}
  - table: policy.webhookConfiguration.matchConditions
    example: validate
    start: *expressions
    fields:
      expression: {kept: "request.name != 'b'"}
      name: {kept: b}

  - table: policy.rules
    example: validate
    fields:
      exclude: {kept: *named, like: policy.rules.match}
      imageExtractors: {declined: {Pod: [{path: /spec/containers/*/image}]}, says: image extractors are not converted, example: images}
      name: {kept: s}
      preconditions: {kept: *conditions, like: policy.rules.validate.deny.conditions}
      reportProperties: {warned: {a: b}, says: reportProperties are not converted}
      skipBackgroundRequests: {kept: false, example: generate}
  - table: policy.rules.celPreconditions
    example: cel
    start: *expressions
    fields:
      expression: {kept: "request.name != 'b'"}
      name: {ignored: b, because: the new match conditions are numbered}

  # Match blocks
  - table: policy.rules.match
    example: validate
    start: {resources: {kinds: [ConfigMap]}}
    fields:
      all: {kept: [{resources: {kinds: [Secret]}}], with: {resources: null, all: [{resources: {kinds: [ConfigMap]}}]}, like: policy.rules.match}
      any: {kept: [{resources: {kinds: [Secret]}}], with: {resources: null, any: [{resources: {kinds: [ConfigMap]}}]}, like: policy.rules.match}
      clusterRoles: {declined: [a], says: the roles of the requester}
      roles: {declined: ["a:b"], says: the roles of the requester}
  - table: policy.rules.match.subjects
    example: validate
    in: {policy.rules.match: {resources: {kinds: [ConfigMap]}}}
    start: [{kind: ServiceAccount, name: a, namespace: a}]
    fields:
      apiGroup: {ignored: example.com, because: a classic rule does not compare it}
      kind: {kept: User}
      name: {kept: b}
      namespace: {kept: b}
  - table: policy.rules.match.resources
    example: validate
    in: {policy.rules.match: {}}
    start: {kinds: [ConfigMap]}
    fields:
      annotations: {kept: {a: b}}
      kinds: {kept: [Secret]}
      name: {kept: a}
      names: {kept: [a]}
      namespaceSelector: {kept: *selector, like: policy.rules.match.resources.selector}
      namespaces: {kept: [a]}
      operations: {kept: [CREATE]}
  - table: policy.rules.match.resources.selector
    example: validate
    in: {policy.rules.match: {resources: {kinds: [ConfigMap]}}}
    fields:
      matchLabels: {kept: {a: b}}
  - table: policy.rules.match.resources.selector.matchExpressions
    example: validate
    in: {policy.rules.match: {resources: {kinds: [ConfigMap]}}}
    start: [{key: a, operator: In, values: [a]}]
    fields:
      key: {kept: b}
      operator: {kept: NotIn}
      values: {kept: [b]}

  # Context entries
  - table: policy.rules.context
    example: context
    fields:
      name: {kept: w, start: [{name: u, variable: {value: a}}, {name: v, variable: {jmesPath: w, default: b}}]}
  - table: policy.rules.context.variable
    example: context
    fields:
      default: {kept: b, start: {jmesPath: request.object.data.a}}
      jmesPath: {kept: to_upper(@)}
      value: {kept: b}
  - table: policy.rules.context.configMap
    example: context
    in: {policy.rules.context: [{name: m}, {name: v, variable: {jmesPath: m.data.a}}]}
    start: {name: a, namespace: a}
    fields:
      name: {kept: b}
      namespace: {kept: b}
  - table: policy.rules.context.apiCall
    example: context
    in: &entry {policy.rules.context: [{name: v}]}
    start: {urlPath: /api/v1/namespaces/a, jmesPath: metadata.name}
    fields:
      data: {declined: [{key: a, value: b}], also: {method: POST}, says: only GET requests}
      default: {declined: a, says: cannot fall back to a default}
      jmesPath: {kept: metadata.uid}
      method: {declined: POST, says: only GET requests}
      urlPath: {kept: /api/v1/namespaces/b}
  - table: policy.rules.context.apiCall.service
    example: context
    in: &call {policy.rules.context: [{name: v, apiCall: {jmesPath: a, service: {url: "https://a.invalid"}}}]}
    fields:
      caBundle: {kept: a}
      url: {kept: "https://b.invalid"}
  - table: policy.rules.context.apiCall.service.headers
    example: context
    in: *call
    start: [{key: a, value: a}]
    fields:
      key: {kept: b}
      value: {kept: b}
  - table: policy.rules.context.globalReference
    example: context
    in: *entry
    start: {name: a, jmesPath: a}
    fields:
      jmesPath: {kept: b}
      name: {kept: b}
  - table: policy.rules.context.imageRegistry
    example: context
    in: *entry
    start: {reference: a.invalid/a, jmesPath: registry}
    fields:
      imageRegistryCredentials: {declined: {secrets: [a]}, says: takes no credentials}
      jmesPath: {kept: repository}
      reference: {kept: a.invalid/b}

  # Validation
  - table: policy.rules.validate
    example: validate
    fields:
      allowExistingViolations: {kept: false, with: {failureAction: Enforce}}
      anyPattern: {kept: [{data: {a: c}}], start: {anyPattern: [*pattern]}}
      assert: {declined: {object: *pattern}, also: {pattern: null}, says: no equivalent in CEL}
      failureAction: {kept: Enforce}
      manifests: {declined: {attestors: *signers}, also: {pattern: null}, says: no equivalent in CEL}
      message: {kept: a}
      pattern: {kept: {data: {a: c}}}
  - table: policy.rules.validate.failureActionOverrides
    example: validate
    start: [{action: Enforce, namespaces: [a]}]
    fields:
      action: {kept: Audit}
      namespaceSelector: {kept: *selector, like: policy.rules.match.resources.selector}
      namespaces: {kept: [b]}
  - table: policy.rules.validate.deny.conditions
    example: deny
    fields:
      any: {kept: [{key: "{{ request.name }}", operator: Equals, value: b}], like: policy.rules.validate.deny.conditions.all}
  - table: policy.rules.validate.deny.conditions.all
    example: deny
    fields:
      key: {kept: "{{ request.name }}"}
      message: {kept: a}
      operator: {kept: NotEquals}
      value: {kept: b}
  - table: policy.rules.validate.foreach
    example: validate each
    fields:
      anyPattern: {kept: [{name: b}], with: {deny: null, anyPattern: [{name: a}]}}
      context: {kept: *variable_b, with: {context: *variable_a, preconditions: *reads_variable}, like: policy.rules.context}
      deny: {kept: {}, like: policy.rules.validate.deny}
      elementScope: {kept: false, with: {deny: null, pattern: {metadata: {name: a}}}}
      foreach: {kept: [{list: element.env, deny: {}}], with: {deny: null, foreach: [{list: element.ports, deny: {}}]}}
      list: {kept: request.object.spec.initContainers}
      pattern: {kept: {name: b}, with: {deny: null, pattern: {name: a}}}
      preconditions: {kept: {all: [{key: "{{ element.name }}", operator: Equals, value: a}]}, like: policy.rules.validate.deny.conditions}
  - table: policy.rules.validate.podSecurity
    example: pod security
    fields:
      level: {kept: restricted}
      version: {kept: v1.24}
  - table: policy.rules.validate.podSecurity.exclude
    example: pod security
    start: [{controlName: Capabilities, images: [a]}]
    fields:
      controlName: {kept: Host Ports}
      images: {kept: [b]}
      restrictedField: {declined: &added "spec.containers[*].securityContext.capabilities.add", also: {values: [a]}, says: single fields and values}
      values: {declined: [a], also: {restrictedField: *added}, says: single fields and values}
  - table: policy.rules.validate.cel
    example: cel
    fields:
      generate: {warned: true, says: validate.cel.generate is not converted}
  - table: policy.rules.validate.cel.variables
    example: cel
    start: *expressions
    fields:
      expression: {kept: "request.name != 'b'"}
      name: {kept: b}
  - table: policy.rules.validate.cel.auditAnnotations
    example: cel
    start: [{key: a, valueExpression: "'a'"}]
    fields:
      key: {kept: b}
      valueExpression: {kept: "'b'"}
  - table: policy.rules.validate.cel.expressions
    example: cel
    fields:
      expression: {kept: has(object.binaryData)}
      message: {kept: a}
      messageExpression: {kept: "'a'"}
      reason: {kept: Invalid}
  - table: policy.rules.validate.cel.paramKind
    example: cel
    in: &parameters
      policy.rules.validate.failureAction: Enforce
      policy.rules.validate.cel:
        paramKind: {apiVersion: autoscaling/v1, kind: HorizontalPodAutoscaler}
        paramRef: {name: a, namespace: a, parameterNotFoundAction: Deny}
        expressions: [{expression: params.metadata.name == object.metadata.name}]
    fields:
      apiVersion: {kept: autoscaling/v2}
      kind: {kept: Secret, start: {apiVersion: v1, kind: ConfigMap}}
  - table: policy.rules.validate.cel.paramRef
    example: cel
    in: *parameters
    fields:
      name: {kept: b}
      namespace: {kept: b}
      parameterNotFoundAction: {declined: Allow, says: parameters are only converted}
      selector: {declined: *selector, also: {name: null}, says: parameters are only converted}

  # Mutation
  - table: policy.rules.mutate
    example: mutate
    fields:
      mutateExistingOnPolicyUpdate: {warned: true, says: only on requests, example: mutate existing}
      patchStrategicMerge: {kept: {metadata: {labels: {a: c}}}}
      patchesJson6902: {kept: *json_patch, start: {patchesJson6902: '[{"op": "add", "path": "/data/a", "value": "b"}]'}}
  - table: policy.rules.mutate.foreach
    example: mutate each
    start: [{list: request.object.spec.containers, patchesJson6902: &append '[{"op": "add", "path": "/metadata/finalizers/-", "value": "{{ element.name }}"}]'}]
    fields:
      context: {kept: *variable_b, with: {context: *variable_a, preconditions: *reads_variable}, like: policy.rules.context}
      foreach:
        kept: [{list: element.env, patchesJson6902: *append}]
        with: {patchesJson6902: null, foreach: [{list: element.volumeMounts, patchesJson6902: *append}]}
      list: {kept: request.object.spec.initContainers}
      order: {kept: Descending}
      patchStrategicMerge: {kept: {metadata: {labels: {a: c}}}, with: {patchesJson6902: null, patchStrategicMerge: *patch}}
      patchesJson6902: {kept: '[{"op": "add", "path": "/metadata/finalizers/-", "value": "{{ element.image }}"}]'}
      preconditions: {kept: *conditions, like: policy.rules.validate.deny.conditions}
  - table: policy.rules.mutate.targets
    example: mutate existing
    fields:
      apiVersion: {kept: autoscaling/v2, with: {apiVersion: autoscaling/v1, kind: HorizontalPodAutoscaler}}
      context: {kept: *variable_b, with: {context: *variable_a, preconditions: *reads_variable}, like: policy.rules.context}
      kind: {kept: Service}
      name: {kept: a}
      namespace: {kept: a}
      preconditions: {kept: *conditions}
      selector: {kept: *selector, like: policy.rules.match.resources.selector}
      uid: {declined: a, says: uid is not converted}

  # Generation
  - table: policy.rules.generate
    example: generate
    fields:
      apiVersion: {kept: example.com/v1}
      data: {kept: {type: b}}
      generateExisting: {kept: true}
      kind: {kept: ConfigMap}
      name: {kept: b}
      namespace: {kept: b}
      orphanDownstreamOnPolicyDelete: {kept: true}
      synchronize: {kept: true}
      uid: {ignored: a, because: the API server gives a generated object its UID}
  - table: policy.rules.generate.clone
    example: clone
    fields:
      name: {kept: b}
      namespace: {kept: c}
  - table: policy.rules.generate.cloneList
    example: clone list
    fields:
      kinds: {kept: [v1/ConfigMap]}
      namespace: {kept: c}
  - table: policy.rules.generate.cloneList.selector
    example: clone list
    fields:
      matchExpressions: {declined: [{key: a, operator: Exists}], says: only by exact labels}
      matchLabels: {kept: {a: b}}
  - table: policy.rules.generate.foreach
    example: generate each
    fields:
      apiVersion: {kept: example.com/v1}
      clone: {kept: {name: a, namespace: c}, with: {data: null, clone: {name: a, namespace: b}}, like: policy.rules.generate.clone}
      cloneList:
        kept: {kinds: [v1/Secret], namespace: c}
        start: [{list: request.object.spec.containers, namespace: a, cloneList: {kinds: [v1/Secret], namespace: b}}]
        like: policy.rules.generate.cloneList
      context: {kept: *variable_b, with: {context: *variable_a, preconditions: *reads_variable}, like: policy.rules.context}
      data: {kept: {type: b}}
      kind: {kept: ConfigMap}
      list: {kept: request.object.spec.initContainers}
      name: {kept: b}
      namespace: {kept: b}
      preconditions: {kept: *conditions, like: policy.rules.validate.deny.conditions}
      uid: {ignored: a, because: the API server gives a generated object its UID}

  # Image verification
  - table: policy.rules.verifyImages
    example: images
    fields:
      additionalExtensions: {declined: {a: b}, says: additionalExtensions is not converted}
      annotations: {kept: {a: b}}
      cosignOCI11: {declined: true, says: cosignOCI11 signatures}
      failureAction: {kept: Enforce}
      image: {kept: a.invalid/*}
      imageReferences: {kept: [a.invalid/*]}
      issuer: {declined: a, also: {subject: a}, says: issuer is not converted}
      key: {declined: *key, says: key is not converted}
      mutateDigest: {kept: false}
      repository: {kept: a.invalid/signatures}
      required: {kept: false}
      roots: {declined: a, says: roots is not converted}
      skipImageReferences: {kept: [a.invalid/*]}
      subject: {declined: a, says: subject is not converted}
      type: {kept: Notary, with: {attestors: [{entries: [{certificates: {cert: a}}]}]}}
      useCache: {warned: false, says: uses cached results}
      validate: {declined: {deny: {conditions: *conditions}}, says: validate is not converted}
      verifyDigest: {kept: false}
  - table: policy.rules.verifyImages.imageRegistryCredentials
    example: images
    start: {secrets: [a]}
    fields:
      allowInsecureRegistry: {kept: true}
      providers: {kept: [amazon]}
      secrets: {kept: [b]}
  - table: policy.rules.verifyImages.attestations
    example: images
    start: [{type: "https://a.invalid/a", attestors: *signers}]
    fields:
      attestors: {kept: *other_signers, like: policy.rules.verifyImages.attestors}
      conditions: {declined: [{all: [{key: "{{ a }}", operator: Equals, value: a}]}], says: --attestation-conditions}
      name: {ignored: a, because: "only `validate` and conditions can read an attestation by its name, and both are declined"}
      predicateType: {kept: "https://a.invalid/b", start: [{predicateType: "https://a.invalid/a", attestors: *signers}]}
      type: {kept: "https://a.invalid/b"}
  - table: policy.rules.verifyImages.attestors
    example: images
    fields:
      count: {kept: 1, with: {entries: [{keys: {publicKeys: *key}}, {keys: {kms: "awskms:///a"}}]}}
  - table: policy.rules.verifyImages.attestors.entries
    example: images
    fields:
      annotations: {kept: {a: b}}
      attestor: {declined: {entries: [{keys: {publicKeys: *key}}]}, also: {keys: null}, says: nested attestors}
      repository: {kept: a.invalid/signatures}
      signatureAlgorithm: {kept: sha512}
  - table: policy.rules.verifyImages.attestors.entries.keys
    example: images
    fields:
      kms: {kept: "awskms:///b", start: {kms: "awskms:///a"}}
      publicKeys: {kept: "k8s://a/b"}
      signatureAlgorithm: {kept: sha512}
  - table: policy.rules.verifyImages.attestors.entries.keys.secret
    example: images
    in: {policy.rules.verifyImages.attestors.entries.keys: {}}
    start: {name: a, namespace: a}
    fields:
      name: {kept: b}
      namespace: {kept: b}
  - table: policy.rules.verifyImages.attestors.entries.keys.ctlog
    example: images
    fields:
      ignoreSCT: {kept: true}
      pubkey: {kept: *key}
      tsaCertChain: {kept: a}
  - table: policy.rules.verifyImages.attestors.entries.keys.rekor
    example: images
    start: {url: "https://a.invalid"}
    fields:
      ignoreTlog: {kept: true}
      pubkey: {kept: *key}
      url: {kept: "https://b.invalid"}
  - table: policy.rules.verifyImages.attestors.entries.certificates
    example: images
    in: &no_signer {policy.rules.verifyImages.attestors.entries: [{}]}
    start: {cert: a}
    fields:
      cert: {kept: b}
      certChain: {kept: b}
      ctlog: {kept: {ignoreSCT: true}, like: policy.rules.verifyImages.attestors.entries.keys.ctlog}
      rekor: {kept: {ignoreTlog: true}, like: policy.rules.verifyImages.attestors.entries.keys.rekor}
  - table: policy.rules.verifyImages.attestors.entries.keyless
    example: images
    in: *no_signer
    start: {issuer: a, subject: a, rekor: {url: "https://a.invalid"}}
    fields:
      additionalExtensions: {kept: {githubWorkflowTrigger: push}}
      ctlog: {kept: {ignoreSCT: true}, like: policy.rules.verifyImages.attestors.entries.keys.ctlog}
      issuer: {kept: b}
      issuerRegExp: {kept: b, with: {issuer: null, issuerRegExp: a}}
      rekor: {kept: {url: "https://b.invalid"}, like: policy.rules.verifyImages.attestors.entries.keys.rekor}
      roots: {kept: a}
      subject: {kept: b}
      subjectRegExp: {kept: b, with: {subject: null, subjectRegExp: a}}

  - table: exception
    example: exception
    fields:
      background: {warned: false, says: also applies to background scans}
      conditions: {kept: *conditions, like: policy.rules.validate.deny.conditions}
      match: {kept: {any: [{resources: {names: [b]}}]}, like: policy.rules.match}
      podSecurity: {declined: [{controlName: Host Namespaces}], says: single Pod Security controls}
  - table: exception.exceptions
    example: exception
    fields:
      policyName: {declined: other, says: none of its policies is among the inputs}
      ruleNames: {kept: [other]}

  - table: cleanup
    example: cleanup
    fields:
      conditions: {kept: {all: [{key: "{{ target.metadata.name }}", operator: Equals, value: a}]}, like: policy.rules.validate.deny.conditions}
      context:
        kept: *variable_b
        with: {context: *variable_a, conditions: {all: [{key: "{{ target.metadata.name }}", operator: Equals, value: "{{ v }}"}]}}
        like: policy.rules.context
      deletionPropagationPolicy: {kept: Orphan}
      exclude: {kept: *named, like: policy.rules.match}
      match: {kept: *pods, like: policy.rules.match}
      schedule: {kept: "0 4 * * *"}

# The inputs that the generator does not draw, each with the test that covers it, or the reason why it cannot change an answer.
# coverage.py explains the names, and tests/cli/differential_coverage_test.py keeps the list complete.
# A `data` directory covers the fields that its policies set. `row` names a difference, and `untested` admits a gap.
- data: tests/data/images
- data: tests/data/kyverno-chainsaw
- data: tests/data/kyverno-golden
- reason: It is random, and is only copied into the response
  fields:
    AdmissionRequest: [uid]
- reason: They only choose which Events are written
  fields:
    ConfigMap: [generateSuccessEvents, successEventActions]
- reason: They are only metadata of the webhook configurations
  fields:
    ConfigMap: [webhookAnnotations, webhookLabels]
- reason: They limit a queue of Kyverno, which Portcullis does not have
  fields:
    ConfigMap: [enableUpdateRequestCleanup, updateRequestCleanupTTL, updateRequestThreshold]
- reason: Portcullis finds generated objects and targets by name and not by UID
  fields:
    ClusterPolicy.rules.generate.foreach: [uid]
    ClusterPolicy.rules.generate: [uid]
    ClusterPolicy.rules.mutate.targets: [uid]
- row: manifest-options
  fields:
    ClusterPolicy.rules.validate.manifests: [dryRun, repository]
    ClusterPolicy.rules.validate.manifests.dryRun: [enable, namespace]
- reason: They only add properties to results in reports
  fields:
    GeneratingPolicy: [auditAnnotations]
    ImageValidatingPolicy: [auditAnnotations]
    PolicyException: [properties]
- reason: It holds only the timeout, which is drawn for the other kinds
  fields:
    GeneratingPolicy: [webhookConfiguration]
    ImageValidatingPolicy: [webhookConfiguration]
- test: tests/cli/signed_manifests_test.py
  fields:
    Attestors.entries.keys: [secret]
    Attestors.entries.keys.secret: [name, namespace]
    ClusterPolicy.rules.validate: [manifests]
    ClusterPolicy.rules.validate.manifests: [annotationDomain, attestors, ignoreFields]
    ClusterPolicy.rules.validate.manifests.ignoreFields: [fields, objects]
    ClusterPolicy.rules.validate.manifests.ignoreFields.objects: [group, kind, name, namespace, version]
- test: tests/cli/registry_protocol_test.py
  fields:
    Credentials: [allowInsecureRegistry]
- test: tests/cli/cloud_logins_test.py
  fields:
    Credentials: [providers]
- test: src/signature/notary_test.cc  # passes the certificates to the verifier, and not through a policy
  fields:
    ImageValidatingPolicy.attestors.notary: [tsaCerts]
    ImageValidatingPolicy.attestors.notary.tsaCerts: [expression, value]
- test: tests/cli/server_images_test.py
  fields:
    ClusterPolicy.rules.verifyImages: [useCache, validate]
    ClusterPolicy.rules.verifyImages.attestations: [name]
    ClusterPolicy.rules.verifyImages.validate: [deny, message]
    ClusterPolicy.rules.verifyImages.validate.deny: [conditions]
    ContextEntry.apiCall: [service]
    ContextEntry.apiCall.service: [caBundle, headers, url]
    ContextEntry.apiCall.service.headers: [key, value]
    ImageValidatingPolicy: [autogen, images]
    ImageValidatingPolicy.autogen: [podControllers]
    ImageValidatingPolicy.autogen.podControllers: [controllers]
    ImageValidatingPolicy.images: [expression, name]
- test: tests/cli/images_test.py
  fields:
    Attestors.entries: [attestor]
    Attestors.entries.keyless: [issuerRegExp]
    Attestors.entries.keys: [kms]
    ClusterPolicy.rules.verifyImages: [annotations, imageRegistryCredentials, key]
    ContextEntry: [imageRegistry]
    ContextEntry.imageRegistry: [imageRegistryCredentials, jmesPath, reference]
    Credentials: [secrets]
    ImageValidatingPolicy.attestors.cosign.key: [kms]
    ImageValidatingPolicy.attestors.cosign.keyless.identities: [issuerRegExp, subjectExpression]
    ImageValidatingPolicy.attestors.cosign.source: [PullSecrets]
    ImageValidatingPolicy.attestors.cosign.source.PullSecrets: [name]
    ImageValidatingPolicy.attestors.cosign: [tuf]
    ImageValidatingPolicy.attestors.cosign.tuf: [mirror, root]
    ImageValidatingPolicy.attestors.cosign.tuf.root: [data, path]
    ImageValidatingPolicy: [credentials]
- test: tests/cli/convert_images_test.py
  fields:
    Attestors.entries.keyless: [subjectRegExp]
    ImageValidatingPolicy.attestors.cosign.keyless.identities: [subjectRegExp]
- test: tests/cli/image_rules_test.py
  fields:
    ImageValidatingPolicy.attestors.cosign.ctlog: [rekorPubKey, url]
    ImageValidatingPolicy: [failurePolicy]
- test: src/policy/kyverno/cel/image_validating_test.cc
  fields:
    ImageValidatingPolicy.evaluation: [mode]
- test: tests/cli/image_fields_test.py
  fields:
    Attestors.entries: [repository, signatureAlgorithm]
    ClusterPolicy.rules.verifyImages: [image, verifyDigest]
    ClusterPolicy.rules.verifyImages.attestations: [predicateType]
    ImageValidatingPolicy: [matchConditions, variables]
    ImageValidatingPolicy.attestors.cosign.certificate: [cert]
    ImageValidatingPolicy.attestors.cosign.certificate.cert: [expression, value]
    ImageValidatingPolicy.attestors.cosign.certificate.certChain: [expression]
    ImageValidatingPolicy.attestors.cosign.ctlog: [ctLogPubKey, tsaCertChain]
    ImageValidatingPolicy.attestors.cosign.key: [expression, hashAlgorithm]
    ImageValidatingPolicy.attestors.cosign.keyless: [additionalExtensions, roots]
    ImageValidatingPolicy.attestors.cosign.trustedRoot: [expression]
    ImageValidatingPolicy.attestors.notary.certs: [expression]
    ImageValidatingPolicy.matchImageReferences: [expression]
    ImageValidatingPolicy.validationConfigurations: [required]
- untested: The recordings set these fields only for another type of attestor
  fields:
    Attestors.entries.certificates.ctlog: [pubkey, tsaCertChain]
    Attestors.entries.certificates.rekor: [pubkey]
    Attestors.entries.keys.ctlog: [pubkey, tsaCertChain]
- untested: This deprecated form of a keyless attestor cannot name the keys of a private log
  fields:
    ClusterPolicy.rules.verifyImages: [additionalExtensions, issuer, roots, subject]
- untested: The switch is drawn only for the other kinds
  fields:
    GeneratingPolicy.evaluation: [admission]
    GeneratingPolicy.evaluation.admission: [enabled]
    ImageValidatingPolicy.evaluation: [admission]
    ImageValidatingPolicy.evaluation.admission: [enabled]
- untested: Tests set these fields only in the `apiCall` of a rule's context
  fields:
    GlobalContextEntry.apiCall: [data, method]
    GlobalContextEntry.apiCall.data: [key, value]
    GlobalContextEntry.apiCall.service: [caBundle, headers]
    GlobalContextEntry.apiCall.service.headers: [key, value]
- test: tests/e2e/admission/cases/global_context.py
  fields:
    GlobalContextEntry: [apiCall, projections]
    GlobalContextEntry.apiCall: [refreshInterval, retryLimit, urlPath]
    GlobalContextEntry.projections: [jmesPath, name]
- test: tests/e2e/admission/images.py
  fields:
    GlobalContextEntry.apiCall: [service]
    GlobalContextEntry.apiCall.service: [url]
- test: src/world/kyverno_context_test.cc
  fields:
    GlobalContextEntry: [kubernetesResource]
    GlobalContextEntry.kubernetesResource: [group, namespace, resource, version]
- test: tests/cli/expected_results_test.py
  fields:
    ClusterPolicy.rules.generate.foreach: [cloneList, context, preconditions]
    ClusterPolicy.rules.generate.foreach.cloneList: [kinds, namespace, selector]
    ClusterPolicy.rules.mutate.targets: [context]
- test: tests/e2e/reads
  fields:
    ContextEntry.apiCall: [data, method]
    ContextEntry.apiCall.data: [key, value]
- test: tests/e2e/admission/cases/isolation.py
  fields:
    ContextEntry: [globalReference]
    ContextEntry.globalReference: [jmesPath, name]
- test: src/policy/kyverno/classic/cleanup_test.cc
  fields:
    ClusterCleanupPolicy: [context]
- test: src/policy/kyverno/cel/deleting_test.cc
  fields:
    DeletingPolicy: [deletionPropagationPolicy, variables]
- test: src/policy/kyverno/cel/generating_test.cc
  fields:
    GeneratingPolicy.generate: [template]
    GeneratingPolicy.generate.template: [interpolate, value]
    GeneratingPolicy: [variables]
- test: tests/e2e/admission/cases/native_policies.py
  fields:
    ClusterPolicy.rules.validate.cel: [generate]
    MutatingPolicy.autogen: [mutatingAdmissionPolicy]
    MutatingPolicy.autogen.mutatingAdmissionPolicy: [enabled]
    ValidatingPolicy.autogen: [validatingAdmissionPolicy]
    ValidatingPolicy.autogen.validatingAdmissionPolicy: [enabled]
- test: src/policy/kyverno/cel/mutating_test.cc
  fields:
    MatchConstraints: [expression]
    MutatingPolicy: [targetMatchConditions]
- test: tests/cli/exception_namespaces_test.py
  fields:
    PolicyException: [namespaces]
- test: tests/cli/exception_api_test.py
  fields:
    PolicyException: [validations]
- test: tests/e2e/live
  fields:
    ClusterPolicy: [generateExisting, generateExistingOnPolicyUpdate, mutateExistingOnPolicyUpdate]
- test: tests/e2e/admission/both_generations.py  # Kyverno 1.19 lacks them. It also sets an image extractor's filter
  fields:
    GlobalContextEntry.projections: [expression]
    ImageValidatingPolicy.autogen.podControllers: [enabled]
    MutatingPolicy.autogen.podControllers: [enabled]
    ValidatingPolicy.autogen.podControllers: [enabled]

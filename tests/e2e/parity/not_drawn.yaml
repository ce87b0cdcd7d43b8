# The inputs that the generator does not draw, each with the test that covers it, or the reason why it cannot change an answer.
# coverage.py explains the names, and tests/cli/differential_coverage_test keeps the list complete.
- reason: It is random, and is only copied into the response
  fields:
    AdmissionRequest: [uid]
- reason: They only choose which Events are written
  fields:
    ConfigMap: [generateSuccessEvents, successEventActions]
- reason: They are only metadata of the webhook configurations
  fields:
    ConfigMap: [webhookAnnotations, webhookLabels]
- reason: It limits a queue of Kyverno, which Portcullis does not have
  fields:
    ConfigMap: [updateRequestThreshold]
- reason: Portcullis finds generated objects and targets by name and not by UID
  fields:
    ClusterPolicy.rules.generate.foreach: [uid]
    ClusterPolicy.rules.generate: [uid]
    ClusterPolicy.rules.mutate.targets: [uid]
- reason: Portcullis does not read them (docs/signatures.md)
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
- test: tests/cli/signed_manifests_test
  fields:
    Attestors.entries.keys: [secret]
    Attestors.entries.keys.secret: [name, namespace]
    ClusterPolicy.rules.validate: [manifests]
    ClusterPolicy.rules.validate.manifests: [annotationDomain, attestors, ignoreFields]
    ClusterPolicy.rules.validate.manifests.ignoreFields: [fields, objects]
    ClusterPolicy.rules.validate.manifests.ignoreFields.objects: [group, kind, name, namespace, version]
- test: tests/cli/registry_protocol_test
  fields:
    Credentials: [allowInsecureRegistry]
- test: tests/cli/cloud_logins_test
  fields:
    Credentials: [providers]
- test: src/signature/notary_test.cc  # passes the certificates to the verifier, and not through a policy
  fields:
    ImageValidatingPolicy.attestors.notary: [tsaCerts]
    ImageValidatingPolicy.attestors.notary.tsaCerts: [expression, value]
- test: tests/cli/server_images_test
  fields:
    ClusterPolicy.rules.verifyImages: [useCache, validate]
    ClusterPolicy.rules.verifyImages.validate: [deny, message]
    ClusterPolicy.rules.verifyImages.validate.deny: [conditions]
    ContextEntry.apiCall: [service]
    ContextEntry.apiCall.service: [caBundle, headers, url]
    ContextEntry.apiCall.service.headers: [key, value]
    ImageValidatingPolicy: [autogen, images]
    ImageValidatingPolicy.autogen: [podControllers]
    ImageValidatingPolicy.autogen.podControllers: [controllers]
    ImageValidatingPolicy.images: [expression, name]
- test: tests/cli/images_test
  fields:
    Attestors.entries: [attestor]
    Attestors.entries.keyless: [issuerRegExp]
    Attestors.entries.keys: [kms]
    ClusterPolicy.rules.verifyImages: [imageRegistryCredentials]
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
- test: tests/cli/convert_images_test
  fields:
    Attestors.entries.keyless: [subjectRegExp]
    ImageValidatingPolicy.attestors.cosign.keyless.identities: [subjectRegExp]
- test: tests/data/kyverno-chainsaw
  fields:
    GeneratingPolicy.evaluation: [admission, skipBackgroundRequests]
    GeneratingPolicy.evaluation.admission: [enabled]
- test: tests/cli/image_rules_test
  fields:
    ImageValidatingPolicy.attestors.cosign.ctlog: [rekorPubKey]
    ImageValidatingPolicy: [failurePolicy, matchConditions]
- test: src/policy/kyverno/cel/image_validating_test.cc
  fields:
    ImageValidatingPolicy.evaluation: [mode]
- test: tests/data/images  # sets ctLogPubKey through the classic field ctlog.pubkey
  fields:
    Attestors: [count, entries]
    Attestors.entries: [annotations, certificates, keyless, keys, repository, signatureAlgorithm]
    Attestors.entries.certificates: [cert, certChain, ctlog, rekor]
    Attestors.entries.certificates.ctlog: [ignoreSCT, pubkey, tsaCertChain]
    Attestors.entries.certificates.rekor: [ignoreTlog, pubkey, url]
    Attestors.entries.keyless: [additionalExtensions, ctlog, issuer, rekor, roots, subject]
    Attestors.entries.keyless.ctlog: [ignoreSCT, pubkey, tsaCertChain]
    Attestors.entries.keyless.rekor: [ignoreTlog, pubkey, url]
    Attestors.entries.keys: [ctlog, publicKeys, rekor, signatureAlgorithm]
    Attestors.entries.keys.ctlog: [ignoreSCT, pubkey, tsaCertChain]
    Attestors.entries.keys.rekor: [ignoreTlog, pubkey, url]
    ClusterPolicy.rules: [imageExtractors, verifyImages]
    ClusterPolicy.rules.verifyImages: [additionalExtensions, annotations, attestations, attestors, cosignOCI11, failureAction, image, imageReferences, issuer, key, mutateDigest, repository, required, roots, skipImageReferences, subject, type, verifyDigest]
    ClusterPolicy.rules.verifyImages.attestations: [attestors, conditions, name, predicateType, type]
    ImageValidatingPolicy: [attestations, attestors, evaluation, matchConstraints, matchImageReferences, validationActions, validationConfigurations, validations, variables]
    ImageValidatingPolicy.attestations: [intoto, name, referrer]
    ImageValidatingPolicy.attestations.intoto: [type]
    ImageValidatingPolicy.attestations.referrer: [type]
    ImageValidatingPolicy.attestors: [cosign, name, notary]
    ImageValidatingPolicy.attestors.cosign: [annotations, certificate, ctlog, key, keyless, source, trustedRoot]
    ImageValidatingPolicy.attestors.cosign.certificate: [cert, certChain]
    ImageValidatingPolicy.attestors.cosign.certificate.cert: [expression, value]
    ImageValidatingPolicy.attestors.cosign.certificate.certChain: [expression, value]
    ImageValidatingPolicy.attestors.cosign.ctlog: [ctLogPubKey, insecureIgnoreSCT, insecureIgnoreTlog, tsaCertChain, url]
    ImageValidatingPolicy.attestors.cosign.key: [data, expression, hashAlgorithm]
    ImageValidatingPolicy.attestors.cosign.keyless: [additionalExtensions, identities, roots]
    ImageValidatingPolicy.attestors.cosign.keyless.identities: [issuer, subject]
    ImageValidatingPolicy.attestors.cosign.source: [repository, tagPrefix]
    ImageValidatingPolicy.attestors.cosign.trustedRoot: [expression, value]
    ImageValidatingPolicy.attestors.notary: [certs]
    ImageValidatingPolicy.attestors.notary.certs: [expression, value]
    ImageValidatingPolicy.evaluation: [admission, background]
    ImageValidatingPolicy.evaluation.admission: [enabled]
    ImageValidatingPolicy.evaluation.background: [enabled]
    ImageValidatingPolicy.matchImageReferences: [expression, glob]
    ImageValidatingPolicy.validationConfigurations: [mutateDigest, required, verifyDigest]
- test: tests/e2e/reads
  fields:
    ContextEntry.apiCall: [data, method]
    ContextEntry.apiCall.data: [key, value]
- test: tests/e2e/safety/isolation.py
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
- test: tests/e2e/safety/native_policies.py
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
- test: tests/cli/exception_api_test
  fields:
    PolicyException: [validations]
- test: tests/e2e/live
  fields:
    ClusterPolicy: [generateExisting, generateExistingOnPolicyUpdate, mutateExistingOnPolicyUpdate]
- test: tests/data/kyverno-golden
  fields:
    ClusterPolicy.rules.generate.foreach: [cloneList, context, preconditions]
    ClusterPolicy.rules.generate.foreach.cloneList: [kinds, namespace, selector]
    ClusterPolicy.rules.mutate.foreach: [foreach]
    ClusterPolicy.rules.mutate.targets: [context, preconditions]

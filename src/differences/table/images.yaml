- id: more-images-verified
  about: Image volumes, and images that an update leaves unchanged
  peer: Kyverno ignores image volumes before 1.20.1, and trusts an annotation that says that an image was verified
  what: Portcullis also [verifies](images.md#admission) image volumes, and unchanged images on most updates
  reason: Users can write that annotation themselves
  advice: Sign the images of your image volumes, and keep the signatures of running images
  directions: [denies-more]
  common: 8
  code: images
  subject: Image policies
  policy: rule.type == 'verifyImages'
- id: attestor-hash
  about: "`signatureAlgorithm` on an attestor entry that has `keys`"
  peer: Kyverno ignores the field there, and uses `keys.signatureAlgorithm`, which is SHA-256 by default
  what: "If an attestor entry of a `verifyImages` rule has `keys` and names a hash beside them, such as `signatureAlgorithm: sha512`, Portcullis verifies signatures with that hash"
  reason: The policy asks for that hash
  advice: If your images pass in Kyverno, remove `signatureAlgorithm` from the entry. To use another hash in both engines, set it inside `keys`
  directions: [admits-more, denies-more]
  level: attention
  policy: >-
    rule.family == 'classic' && rule.type == 'verifyImages' && rule.fields.exists(f, f.item && f.key == 'entries' && type(f.value) == map &&
    type(f.value.?keys.orValue(0)) == map && !(f.value.?signatureAlgorithm.orValue('') in [null, '', 'sha256', f.value.keys.?signatureAlgorithm.orValue('')]))
- id: kms-keys
  about: Keys in a KMS
  peer: Kyverno uses any address in any policy, and asks the KMS for each image that it has not verified yet. It takes no address from a CEL expression, and lets Vault check RSA signatures with another padding than cosign signs with
  what: Portcullis uses a [KMS key](kms.md) only in a cluster-wide policy, and only if the chart value `allowKMS` lists its address. It verifies signatures itself, with a public key that is up to five minutes old, or up to an hour while the KMS is down. It refuses Ed25519 keys in a KMS
  reason: A policy must not choose where credentials go, and admission should not stop with the KMS
  advice: List the addresses in `allowKMS`, and give Portcullis a login
  directions: [admits-more, denies-more]
  policy: rule.constants.exists(c, c.matches('^(awskms|gcpkms|azurekms|hashivault)://'))
- id: manifest-options
  about: "`dryRun` or `repository` in a `validate.manifests` rule"
  peer: Kyverno can send the signed manifest through a dry run, so that fields which the cluster adds do not count as changes. It can also fetch that manifest from the repository
  what: Portcullis ignores `dryRun` and `repository` in a [`validate.manifests` rule](reference/signatures.md#signed-manifests). It compares an object only with the signed manifest in the object's annotations
  reason: A dry run needs the permission to create every kind that the rule matches
  advice: Keep the signatures in the annotations, and list the fields that your cluster adds in `ignoreFields`
  directions: [admits-more, denies-more]
  level: attention
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.path == 'validate/manifests/dryRun/enable' && f.value == true ||
    f.path == 'validate/manifests/repository' && !(f.value in [null, '']))
- id: existing-workloads
  about: Requests that start no container in a workload with an unverified image
  peer: Kyverno verifies the images and adds their digests on every update
  what: Portcullis lets you delete or scale down an [existing workload](images.md#existing-workloads), or remove its finalizers, even if its image fails verification. Nor does Portcullis add a digest to the workload's image tag if that would start a rollout
  reason: You must be able to stop a workload whose image is no longer trusted. Its new Pods are still verified
  directions: [admits-more, other-object]
  policy: rule.type == 'verifyImages' && (size(rule.operations) == 0 || rule.operations.exists(o, o in ['UPDATE', '*']))
- id: pinned-tags
  about: An image pattern that names a tag
  peer: In Kyverno the pattern can stop matching once a digest is added
  what: In Portcullis the pattern still matches after the tag is pinned to a digest
  reason: Pinning must not exempt an image
  directions: [denies-more]
- id: outages
  about: "A registry or service is unavailable under `failurePolicy: Ignore`"
  peer: Kyverno 1.19 usually denies the request, because it cannot find the image's digest or because a CEL policy ends in an error
  what: "If a policy has `failurePolicy: Ignore` and a registry or service that it needs is down, Portcullis admits the request. If the Pod also has images from registries that are up, those must still pass verification"
  reason: The `failurePolicy` is how you say [what should happen during an outage](images.md#registry-outages)
  advice: "Use `failurePolicy: Fail` if an outage must block unverified images"
  directions: [admits-more]
  policy: rule.failurePolicy == 'Ignore' && (rule.images || rule.http)
- id: follows-cosign
  about: A signature on which Kyverno and cosign disagree
  peer: Kyverno's checks differ from cosign's in some cases, so it can reject an image that cosign accepts, or the reverse
  what: Portcullis verifies signatures as the cosign CLI does. It can log in to the registry with the Pod's pull secrets. It asks the registry's referrers API for an image's signatures, and reads a [fallback tag](reference/signatures.md#where-attestations-come-from) if that API lists none or denies access
  reason: Cosign defines the signature format
  advice: To see whether Portcullis will accept an image, run `cosign verify` on it
  directions: [admits-more, denies-more]
  policy: >-
    rule.type == 'verifyImages' && rule.fields.exists(f, f.key in ['cosign', 'keys', 'keyless', 'key', 'roots', 'certificates', 'subject'])
- id: older-storages
  about: An image with signatures in both a new and an old format
  peer: Kyverno and cosign 3 stop at the first place that has anything in cosign 3's format (a Sigstore bundle), so they can miss a signature in an older format
  what: Depending on the tool that wrote them, signatures and attestations are stored in one of [three places](reference/signatures.md#where-attestations-come-from) in a registry. Portcullis searches these places, from the newest format to the oldest, until it finds what the policy asks for
  reason: Attaching something unrelated to an image, such as an SBOM, must not hide its signature
  advice: Delete old signatures and attestations that should no longer count
  directions: [admits-more]
  policy: >-
    rule.type == 'verifyImages' && rule.fields.exists(f, f.key in ['cosign', 'keys', 'keyless', 'key', 'roots', 'certificates', 'subject'])
- id: newest-attestation
  about: Several attestations of one type
  peer: Kyverno 1.19 returns the one that the registry lists last. Kyverno 1.20 also goes by signed times, but refuses the image if they do not decide
  what: A registry can list several verified attestations of one type, such as two vulnerability scans, for an image. In Portcullis, the CEL function `extractPayload` then returns the one with the latest [signed time](reference/signatures.md#where-attestations-come-from). Without signed times it follows the registry's annotations and order, and warns
  reason: Registries list attestations in any order, so an old, clean scan could hide a newer one that failed
  directions: [admits-more, denies-more]
  policy: "'extractPayload' in rule.calls"
- id: attestations-of-several-attestors
  about: Attestations from several attestors
  peer: Kyverno returns the attestation of the attestor that the policy lists last
  what: A policy can trust several keys or identities, called attestors. If more than one of them has signed an attestation of the same type, the CEL function `extractPayload` returns the newest attestation in Portcullis. If some of these attestations are in cosign 3's format and others in cosign 2's, and they have no signed times, only those of cosign 3 count
  reason: After you rotate a key, an old, clean scan that the retired key signed must not hide a newer one that failed
  directions: [admits-more, denies-more]
  policy: >-
    'extractPayload' in rule.calls && size(rule.spec.?attestors.orValue([])) > 1
- id: unreadable-referrers
  about: A registry that does not let Portcullis list an image's attestations
  peer: Cosign accepts the older attestation
  what: If the registry refuses to list an image's attestations in cosign 3's format, an ImageValidatingPolicy denies the image, even if a valid attestation from cosign 2 exists. A refusal is status 401, 403 or 405 from the referrers API, or an unreadable [fallback tag](reference/signatures.md#where-attestations-come-from)
  reason: The list that could not be read may have a newer attestation that fails the policy
  advice: Let Portcullis's registry login read the referrers
  directions: [denies-more]
- id: attestation-annotations
  about: An attestation with a wrong or missing type annotation
  peer: Cosign downloads every attestation, and reads the type from its content
  what: An annotation in the registry normally names the type of each attestation. Portcullis skips an attestation whose annotation names a type that the policy does not ask for, so it misses one that is annotated wrongly. If an attestation lacks the annotation and is larger than 32 MiB, Portcullis denies the image
  reason: Downloading a large attestation that the policy does not need, such as an SBOM, could use up a request's time and memory
  advice: Attach attestations with a tool that annotates their type correctly
  directions: [admits-more, denies-more]
  policy: >-
    rule.type == 'verifyImages' && rule.fields.exists(f, f.key == 'attestations' && f.item)
- id: pull-secret-paths
  about: A pull secret whose key ends within a path segment, such as `HOST/te`
  peer: Kyverno does use it there
  what: Portcullis does not use a pull secret for `HOST/te` to log in for the repository `HOST/team`
  reason: A login must be sent only for the repositories that it names
  advice: Write whole path segments in the key
  directions: [denies-more]
- id: subject-and-regexp
  about: A classic keyless attestor with both `subject` and `subjectRegExp`
  peer: Kyverno accepts a certificate that matches either field
  what: If a classic keyless attestor has both `subject` and `subjectRegExp`, Portcullis accepts only a certificate that matches both
  reason: Adding a field must not widen who is trusted
  advice: Use two attestor entries if either should do
  directions: [denies-more]
- id: unnamed-signers
  about: A classic keyless attestor without a subject
  peer: Kyverno 1.19 accepts the signature of anybody who has a certificate from the issuer
  what: In Portcullis, a classic keyless attestor accepts nobody if it has neither `subject` nor `subjectRegExp`, or if a variable leaves them empty
  reason: Anybody can get a certificate from a public issuer. Cosign and an ImageValidatingPolicy also need a subject
  advice: 'Name the signer. To trust everybody whom your own CA has certified, write `subject: "*"`'
  directions: [denies-more]
  level: attention
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, type(f.value) == map &&
    (f.path.endsWith('entries/keyless') ||
    f.path == 'verifyImages' && !(f.value.?issuer.orValue('') in [null, '']) && f.value.?key.orValue('') in [null, '']) &&
    [f.value.?subject.orValue(''), f.value.?subjectRegExp.orValue('')].all(s, type(s) != string || s.matches('^([{][{].*[}][}])?$')))
- id: attestations-without-attestors
  about: An attestation without `attestors` in a classic rule
  peer: Kyverno 1.19 accepts the attestation of any keyless signer, and none that a key has signed
  what: If an item of `attestations` has no `attestors`, Portcullis requires the attestors of its `verifyImages` entry to have signed it. If the entry has none either, every image fails
  reason: A stranger's statement must not satisfy a rule that trusts only your key
  advice: Name the signers in the attestation's own `attestors`
  directions: [admits-more, denies-more]
  level: attention
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.path == 'verifyImages' && type(f.value) == map &&
    [f.value.?key.orValue(''), f.value.?issuer.orValue('')].all(s, s in [null, '']) &&
    type(f.value.?attestations.orValue(null)) == list && f.value.attestations.exists(a, type(a) == map && a.?attestors.orValue(null) in [null, []]))
- id: outdated-scans
  about: Scans from several attestors of a classic rule
  peer: In Kyverno 1.19, the rule passes if the scan of any one attestor meets its conditions
  what: "If one of several attestors suffices in a classic rule, as with `count: 1`, Portcullis does not count an attestor if another one has signed a scan with a later `scanFinishedOn`"
  reason: After you rotate a key, an old, clean scan that the retired key signed must not hide a newer one that failed
  advice: Fix the findings of the latest scan, and scan the image again
  directions: [denies-more]
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.path.startsWith('verifyImages/attestations')) &&
    rule.fields.exists(f, f.key in ['attestors', 'attestor'] && type(f.value) == map && f.value.?count.orValue(0) == 1 &&
    type(f.value.?entries.orValue(null)) == list && (size(f.value.entries) > 1 ||
    rule.fields.exists(k, k.key == 'publicKeys' && type(k.value) == string && size(k.value.split('-----BEGIN ')) > 2)))
- id: wrong-manifest-signatures
  about: A manifest whose signature does not match the public key
  peer: "Kyverno 1.19 reports an error, so `failurePolicy: Ignore` admits the object"
  what: "If the signature of a manifest does not match the public key of a `validate.manifests` rule, the rule fails in Portcullis. The object is then denied even with `failurePolicy: Ignore`"
  reason: A wrong signature must not be worth more than none
  advice: Sign the manifest with a key that the policy names
  directions: [denies-more, other-message]
  policy: >-
    rule.family == 'classic' && rule.fields.exists(f, f.path.startsWith('validate/manifests/attestors/') && f.key == 'keys')
  recorded:
    - id: golden-wrong-manifest-signatures
      kind: kyverno-golden
      data: kyverno-golden/kyverno-cli
      when: {documents.*.spec.rules.*.validate.manifests.attestors.*.entries.*.keys.publicKeys: "*"}
      answer: sign the manifest with a key that the policy names
- id: plain-http-registries
  about: A registry without TLS at a private address, or with a name that ends in `.localhost`
  peer: Kyverno falls back to HTTP for private addresses, and for names that end in `.localhost`
  what: Portcullis refuses to contact a registry over plain HTTP, except on loopback
  reason: Logins would be sent unencrypted
  advice: Pass `--allow-insecure-registry`, or set `allowInsecureRegistry` in the policy
  directions: [denies-more]
- id: image-spellings
  about: An image with only a digest, or with a short name
  peer: Kyverno admits such an image unverified
  what: In Portcullis, an image pattern that ends in `:*` [also covers](images.md#admission) an image that has only a digest. The `glob` of an ImageValidatingPolicy also matches the full name, so `docker.io/acme/*` covers `acme/shop`
  reason: The spelling of an image must not decide whether it is verified
  advice: Sign the images that `portcullis scan` lists
  directions: [denies-more, other-object]
  policy: >-
    rule.type == 'verifyImages' && rule.fields.exists(f, type(f.value) == string && f.key in ['imageReferences', 'image', 'glob'] &&
    (f.value.endsWith(':*') || f.key == 'glob' && f.value != '*' && (f.value.matches('^[^/]*(docker\\.io|[*?])') || f.value.endsWith(':latest'))))

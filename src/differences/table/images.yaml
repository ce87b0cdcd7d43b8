- id: more-images-verified
  about: Image volumes, and images that an update leaves unchanged
  peer: Kyverno ignores image volumes, and trusts an annotation that says that an image was verified
  what: Portcullis also [verifies](images.md#admission) image volumes, and unchanged images on most updates
  reason: Users can write that annotation themselves
  advice: Sign the images of your image volumes, and keep the signatures of running images
  directions: [denies-more]
  common: 8
  code: images
  subject: Image policies
  policy: rule.type == 'verifyImages'
- id: existing-workloads
  about: A workload with an unverified image is deleted, is scaled down or loses a finalizer, or an update keeps a tag without a digest
  peer: Kyverno verifies and pins the images on every update
  what: Portcullis admits updates that start no new image in an [existing workload](images.md#existing-workloads)
  reason: You must be able to repair such a workload, and its new Pods are still verified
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
  peer: Kyverno denies the request, for the missing digest or for the error of a CEL policy, unless its webhook times out first
  what: If a registry or service is unavailable, Portcullis admits the request as long as its other images pass
  reason: "`failurePolicy` [decides every outage](images.md#registry-outages)"
  advice: "Use `failurePolicy: Fail` if an outage must block unverified images"
  directions: [admits-more]
  policy: rule.failurePolicy == 'Ignore' && (rule.images || rule.http)
- id: follows-cosign
  about: A signature on which Kyverno and cosign disagree
  peer: Kyverno's own checks differ from cosign's in some cases
  what: Portcullis verifies signatures as cosign does. It can use the Pod's pull secrets, and looks under the fallback tag if the referrers API is empty or denies access
  reason: The format is defined by cosign
  advice: Run `cosign verify` to see which result to expect
  directions: [admits-more, denies-more]
  policy: >-
    rule.type == 'verifyImages' && rule.fields.exists(f, f.key in ['cosign', 'keys', 'keyless', 'key', 'roots', 'certificates', 'subject'])
- id: older-storages
  about: An image has a Sigstore bundle, but the signature or attestation that a policy asks for is stored in an older way
  peer: Kyverno and cosign 3 read only the first place that has any bundle
  what: Portcullis [goes on](images.md#where-attestations-come-from) from the referrers API to the fallback tag and to cosign's tag, until it finds what the policy asks for
  reason: An attachment that the policy does not ask for must not change the verdict
  advice: Delete old signatures and attestations that should no longer count
  directions: [admits-more]
  undetected: It depends on what the registry holds
- id: newest-attestation
  about: An ImageValidatingPolicy finds several verified attestations of one type among an image's referrers
  peer: Kyverno takes the one that the registry lists last
  what: In Portcullis, `extractPayload` returns the attestation that was created last
  reason: Registries list referrers in any order, so an old clean scan could override a newer failed one
  directions: [admits-more, denies-more]
  policy: "'extractPayload' in rule.calls"
- id: attestations-of-several-attestors
  about: A policy lists several attestors, and more than one of them has signed an attestation of the requested type
  peer: Kyverno's `extractPayload` returns the attestation of the attestor that is listed last
  what: Portcullis returns the newest attestation of any of them. An attestor that has signed only in an older storage than another does not count
  reason: After a key rotation, an old clean scan would override a newer failed one
  directions: [admits-more, denies-more]
  undetected: It depends on what is attached to each image
- id: unreadable-referrers
  about: The referrers API answers 401, 403 or 405, or the fallback tag cannot be read, and an attestation is under cosign's tag
  peer: Cosign reads the tag and accepts the attestation
  what: In Portcullis, an ImageValidatingPolicy denies the image
  reason: The unreadable place could hold a newer attestation that fails the policy
  advice: Let Portcullis's registry login read the referrers
  directions: [denies-more]
- id: attestation-annotations
  about: An attestation whose annotation names another predicate type than its content, or one that is too large to read
  peer: Cosign downloads every attestation
  what: Portcullis skips an attestation whose annotation names another predicate type. It denies an image that has an attestation of more than 32 MiB without such an annotation
  reason: A large SBOM must not use up the time and memory of a request
  advice: Attach attestations with a tool that annotates their type correctly
  directions: [admits-more, denies-more]
  undetected: It depends on what the registry holds
- id: pull-secret-paths
  about: A pull secret whose key ends within a path segment, such as `HOST/te`
  peer: Kyverno also uses the secret for `HOST/team`
  what: Portcullis does not use the secret for `HOST/team`
  reason: A login must be sent only for the repositories that it names
  advice: Write whole path segments in the key
  directions: [denies-more]
- id: subject-and-regexp
  about: A classic keyless attestor with both `subject` and `subjectRegExp`
  peer: Kyverno accepts a certificate that matches either field
  what: Portcullis accepts only a certificate that matches both
  reason: Adding a field must not widen who is trusted
  advice: Use two attestor entries if either should do
  directions: [denies-more]
- id: plain-http-registries
  about: A registry without TLS at a private address, or with a name that ends in `.localhost`
  peer: Kyverno falls back to HTTP by itself
  what: Portcullis refuses plain HTTP, except on loopback
  reason: Logins would be sent unencrypted
  advice: Pass `--allow-insecure-registry`, or set `allowInsecureRegistry` in the policy
  directions: [denies-more]

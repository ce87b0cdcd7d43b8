- id: more-images-verified
  about: Image volumes, and the unchanged images of an update
  what: Portcullis also [verifies](images.md#admission) image volumes, and unchanged images on most updates
  reason: Users can write the annotations that Kyverno trusts
  directions: [denies-more]
  code: images
  subject: Image policies
  policy: rule.type == 'verifyImages'
- id: existing-workloads
  about: A workload with an unverified image is deleted, scaled down or loses a finalizer; or an update keeps a tag without a digest
  what: "[existing workloads](images.md#existing-workloads) are left alone; Kyverno verifies and pins on every update"
  reason: They must stay repairable. New Pods are still verified
  directions: [admits-more, other-object]
- id: pinned-tags
  about: A pattern for a tag
  what: it still matches once the tag is pinned to a digest
  reason: Pinning must not exempt an image
  directions: [denies-more]
- id: outages
  about: "A registry or service is unavailable under `failurePolicy: Ignore`"
  what: the request is admitted if its other images pass; Kyverno denies for the missing digest or the error of a CEL policy, unless its webhook times out
  reason: "`failurePolicy` [decides every outage](images.md#registry-outages)"
  directions: [admits-more]
- id: follows-cosign
  about: A signature on which Kyverno and cosign disagree
  what: Portcullis follows cosign, can use the Pod's pull secrets, and looks under the fallback tag if the referrers API is empty or denies access
  reason: cosign defines the format
  directions: [admits-more, denies-more]
- id: older-storages
  about: An image has a Sigstore bundle, and the signature or attestation that a policy asks for is only in an older storage
  what: Portcullis [goes on](images.md#where-attestations-come-from) to the fallback tag and to cosign's tag; cosign 3 and Kyverno read only the bundles of the first storage that has any
  reason: An attachment that the policy does not ask for must not change the verdict
  directions: [admits-more]
- id: newest-attestation
  about: An ImageValidatingPolicy finds several verified attestations of one type among an image's referrers
  what: "`extractPayload` returns the one that was created last; Kyverno takes the one that the registry lists last"
  reason: Registries list referrers in any order, so an old clean scan could override a newer failed one
  directions: [admits-more, denies-more]
- id: unreadable-referrers
  about: The referrers API answers 401, 403 or 405, or the fallback tag cannot be read, and an attestation is under cosign's tag
  what: an ImageValidatingPolicy denies the image; cosign reads the tag and accepts it
  reason: The unreadable storage could hold a newer attestation that fails the policy
  directions: [denies-more]
- id: attestation-annotations
  about: An attestation whose annotation names another predicate type than its statement, or one that is too large to read
  what: Portcullis trusts the annotation and skips the attestation. It denies an image that has an attestation of more than 32 MiB without such an annotation. Cosign downloads them all
  reason: A large SBOM must not use up the time and memory of a request
  directions: [admits-more, denies-more]
- id: pull-secret-paths
  about: A pull secret whose key ends within a path segment, such as `HOST/te`
  what: it does not cover `HOST/team`; in Kyverno it does
  reason: A login must be sent only for the repositories that it names
  directions: [denies-more]
- id: subject-and-regexp
  about: A classic keyless attestor with both `subject` and `subjectRegExp`
  what: the certificate must match both; Kyverno accepts one that matches either
  reason: Adding a field must not widen who is trusted
  directions: [denies-more]
- id: plain-http-registries
  about: A registry without TLS at a private address, or with a name that ends in `.localhost`
  what: it needs `--allow-insecure-registry` or the policy's `allowInsecureRegistry`; Kyverno falls back to HTTP by itself
  reason: Logins would be sent unencrypted. Only loopback is exempt
  directions: [denies-more]

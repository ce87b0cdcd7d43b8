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

# `convert` prints the rows that have a constant in src/convert/language/differences.h.
# Without -v, it shows only the title and link of a row, unless that has `level: attention`.
- id: convert-errors
  about: Evaluation errors
  what: A classic rule that cannot be evaluated, for example because a variable has no value, gives the result `error`. The new policy reports another result in that case, and may no longer block a deletion
  reason: "The result is usually `fail`, with the policy's own message, or `pass` if the policy has `failurePolicy: Ignore`"
  directions: [admits-more, other-message]
  scope: conversion
- id: convert-lookups
  about: Lookups
  what: A lookup of another object is made only if the new policy needs its result. If a precondition of a `foreach` calls a service that answers with an error, the new policy skips the element, where the classic rule ends in an error
  reason: So a failing lookup no longer denies a request that could be judged without it
  directions: [admits-more]
  scope: conversion
- id: convert-computed-texts
  about: Computed strings
  what: Two computed strings, such as the values of two annotations, are now compared as text or as quantities. The classic rule could also compare them as durations or ranges
  reason: For example, `1h` no longer equals `60m`
  directions: [admits-more, denies-more]
  scope: conversion
- id: convert-letter-case
  about: "`to_upper` and `to_lower`"
  what: The new policy changes the case of ASCII letters only, so `É` stays `É`
  reason: CEL has no function that changes the case of other letters
  directions: [admits-more, denies-more, other-object]
  scope: conversion
- id: convert-spelled-pattern
  about: Pattern operators
  what: 'In a classic rule, a value that spells out the pattern itself also fits it: the pattern `a | b` accepts "a", "b" and the text "a | b". The new policy accepts only "a" and "b"'
  reason: If one of the objects that `convert` tries has such a value, it declines the policy
  directions: [denies-more]
- id: convert-messages
  about: Messages
  what: A variable in a message is not filled in if it has no translation to CEL. Also, a message that names the Pod shows an empty name for a Deployment or another Pod controller
  reason: That is because the name is read from the Pod template, which usually has none
  directions: [other-message]
- id: convert-scale-down
  about: Audit policies
  what: A converted policy that only audits can also report a violating workload when it is scaled down
  reason: The classic rule skips such updates, and so do converted policies that deny
  directions: [other-message]
- id: convert-pod-releases
  about: Native mutations
  what: The native policy does not mutate a Pod in an update that changes only the Pod's finalizers or owners. If it changes only the spec, it skips every update that leaves the spec alone, even where the classic rule ends in an error. If it also changes metadata, it changes the spec in such an update, which the API server may then reject, so match only CREATE. Likewise, a policy that changes only a Job's template skips an update that leaves that template alone. If it changes other fields too, it skips only an update that suspends or resumes the Job, or changes its finalizers or owners
  reason: A native policy makes all of its changes or none
  directions: [other-object]
- id: convert-order
  about: The order of lists
  what: When the new policy changes a container or an `env` entry, that item keeps its place in the list, unless the classic patch stated an order, for example by naming two containers
  reason: The classic policy does the same in Portcullis, but in Kyverno it moves the changed item to the front
  directions: [other-object]
- id: convert-repeated-items
  about: Repeated items
  what: If an object has duplicate `env` entries, ports or pull secrets, such as two variables with the same name, the new policy keeps them all. In Kyverno, any `patchStrategicMerge` keeps only the last duplicate
  reason: A CEL mutation changes only the fields that it names
  directions: [other-object]
- id: convert-nulls
  about: Explicit `null`
  what: A null in a custom resource now counts as a value, not as an absent field, because `convert` did not have the resource's CRD
  reason: Only the CRD says which fields can be null, so pass it with `--crd` and convert again
  directions: [admits-more, denies-more]
  scope: conversion
- id: convert-signature-formats
  about: Signature formats
  what: The new policy accepts a cosign signature both under a tag and in a bundle, which are the storage formats of cosign 2 and cosign 3
  reason: The classic rule accepted only the format that its `type` named, but an ImageValidatingPolicy has no such field
  directions: [admits-more]
  scope: conversion
- id: convert-certificate-timestamps
  about: Keyless bundles
  what: A keyless signature in a Sigstore bundle (the format of cosign 3) now needs a certificate timestamp, which is the receipt of a certificate transparency log. So the new policy rejects a bundle without that receipt, which the classic rule accepted
  reason: An ImageValidatingPolicy cannot turn this check off for bundles alone
  directions: [denies-more]
- id: convert-image-annotation
  about: Image annotations
  what: The new policy does not write the annotation `kyverno.io/verify-images` to the objects that it has verified
  reason: It also adds no digest to an image that the classic rule skipped
  directions: [other-object]
- id: convert-replication-controllers
  about: ReplicationControllers
  what: The new policy does not verify the images in the Pod template of a ReplicationController
  reason: It still verifies them in each Pod that the ReplicationController creates
  directions: [admits-more]
  scope: conversion
- id: convert-exceptions-in-scans
  about: Exceptions
  what: "An exception with `background: false` now also applies to background scans"
  reason: Exceptions for CEL policies have no such field, so reports no longer show the exempt objects as violations
  directions: [other-message]
- id: convert-exemptions
  about: Exemptions of the installation
  what: The native policy also checks requests that your installation exempts by the user's role, or by a setting that `convert` could not read
  reason: A native policy cannot find out which roles the requesting user has
  directions: [denies-more, other-object]
- id: convert-wildcard-values
  about: A loophole of `AnyIn` and its relatives
  what: Classic operators such as `AnyIn` treat a `*` in the checked object as a wildcard, so a Role with the verb `*` counts as having `delete`. In a rule that mutates or generates, a value `*` also counts as being on any list of allowed values. The new policy does the same, and `--literal-values` writes a plain comparison instead
  reason: Without that flag, the new policy uses a regular expression to copy the classic behaviour
  directions: [other-message]
- id: convert-literal-values
  level: attention
  about: "`--literal-values`"
  what: "With `--literal-values`, a `*` or `?` in the checked object is now a plain character. That can open a gap: a rule that forbids the verb `delete` in a Role used to deny the verb `*` too, and now admits it"
  reason: Review your rules about Roles and added capabilities for such gaps. The flag has no effect on policies with a `context`
  directions: [admits-more, denies-more]
  scope: conversion
- id: convert-several-attestations
  level: attention
  about: Several attestations
  what: If an image has several attestations of one type, the new policy checks only one from each attestor, while the classic rule required all of them to meet its conditions. So a clean scan can now outweigh a failed one
  reason: CEL can read only one attestation of a type. Portcullis gives it [the newest](reference/signatures.md#where-attestations-come-from), and Kyverno the one that the registry lists last
  directions: [admits-more]
  scope: conversion
- id: convert-newest-of-attestors
  about: Scans from several attestors
  what: If one of several attestors suffices and they have signed different scans, the new policy requires the scan with the latest signed time to meet the conditions. The classic rule went by `scanFinishedOn` alone
  reason: CEL cannot choose among attestations. Portcullis gives it [the newest](reference/signatures.md#where-attestations-come-from), and Kyverno 1.19 that of the attestor that the policy lists last
  directions: [admits-more, denies-more]
  scope: conversion
- id: convert-unlogged-attestations
  level: attention
  about: Attestations with `ignoreTlog`
  what: In Kyverno 1.19, the new policy rejects every attestation in the format of cosign 2, because its attestor ignores the transparency log. If you stay with Kyverno, attest your images with cosign 3 before you apply it
  reason: Portcullis accepts both formats
  directions: [denies-more]
- id: convert-invalid-images
  about: Invalid image names
  what: The new policy may admit a Pod with an image name that is not valid, which the classic rule denied
  reason: No node can pull such an image, and Portcullis still verifies the Pod's other images
  directions: [admits-more]
  scope: conversion
- id: convert-nested-items
  about: Nested lists in JSON
  what: If `AnyIn` or one of its relatives meets a list from an attestation or a service that contains null, a list or a map, the condition now counts as one that cannot be evaluated. An attestation then fails
  reason: The classic rule compared the text that Go prints for such an item
  directions: [denies-more]
- id: convert-service-calls
  level: attention
  about: Service calls
  what: Kyverno sends its ServiceAccount token with a classic `apiCall`, but not with the `http.Get` of the new policy, so check that the service answers without it. CEL also uses the names `statusCode` and `body` itself, so the response must not depend on top-level fields with these names. Even an empty response gains `statusCode`, so its `length(@)` is 1
  reason: A call that the service refuses cannot be evaluated, and the policy's `failurePolicy` decides
  directions: [admits-more, denies-more, other-object]
  scope: conversion
- id: convert-skipped-triggers
  about: Preconditions of triggers
  what: If a precondition of a generate or mutate-existing rule cannot be evaluated, for example because the object lacks an annotation, the new policy skips the object without an error
  reason: Kyverno does the same with the classic rule in a cluster. Its CLI and `portcullis apply` report an error
  directions: [other-message]
- id: convert-failing-triggers
  level: attention
  about: Preconditions of synchronized rules
  what: If a precondition of a synchronized generate rule cannot be evaluated, for example because the object lacks an annotation, the new policy reports an error for that object, which Kyverno's classic engine did not. It then keeps that object's clones, and deletes its RBAC objects only after the grace period, if at all. Under the classic rule, Portcullis deletes both at once when a label or annotation is removed. To keep that behaviour, give the variable a default such as `|| ''` and convert again. Removing the annotation then deletes the generated objects
  reason: The classic rule keeps the other objects of such a trigger, and a GeneratingPolicy that skipped the trigger would delete them
  directions: [other-message]
- id: convert-owned-replicasets
  about: Owned ReplicaSets
  what: The new policy may skip only the ReplicaSets that Kubernetes' Deployment controller creates, so it can deny a violating ReplicaSet of another controller, as Kyverno does
  reason: In Portcullis, a classic rule for Pods can skip every ReplicaSet that has an owner
  directions: [denies-more]
- id: convert-namespace-object
  about: "`namespaceObject`"
  what: "`portcullis apply` now needs the object's Namespace among its files, and reports an error without it"
  reason: A classic `validate.cel` rule got an empty Namespace instead
  directions: [denies-more]
- id: convert-later-deny
  about: A later switch to `Deny`
  what: If you later change a new policy from `Audit` to `Deny`, it also denies updates of objects that already violate it, which the classic `Enforce` admits. To admit those updates, set `Enforce` in the classic policy and convert that
  reason: Only the conversion of an enforced rule has `variables.violatedBefore`
  directions: [denies-more]
  scope: conversion
- id: convert-stale-objects
  level: attention
  about: Synchronized objects in Kyverno
  what: Kyverno 1.19 can leave the objects of a synchronized GeneratingPolicy out of date, where the classic rule kept them current. A deleted copy may stay missing or stop following its source, and a rotated password or a new source of a `cloneList` may not be copied. If you stay with Kyverno, check the copies after each change
  reason: Portcullis synchronizes both kinds of policy alike
  directions: [other-object]
  scope: conversion
- id: convert-flux-variables
  level: attention
  about: Flux variables
  what: The new policy treats the value of a Flux variable as plain text. Check that no value from outside the inputs, or from a Secret, is meant as a number, a boolean or a list, or has a wildcard, an operator or a quote
  reason: "`convert` tries only the [values that it finds](#flux-variables)"
  directions: [admits-more, denies-more, other-object]
  scope: conversion
- id: convert-audit-overrides
  about: Audit overrides
  what: In a namespace where the rule only audits, the update of an object that already violated it may no longer be reported as a violation
  reason: Background scans still report the object
  directions: [other-message]

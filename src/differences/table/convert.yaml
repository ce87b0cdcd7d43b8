# `convert` prints the rows that have a constant in src/convert/language/differences.h.
- id: convert-errors
  about: Evaluation errors
  what: A rule that cannot be evaluated is reported with another result, and may no longer block a deletion
  reason: "A missing variable makes the new policy fail with its message, or pass under `failurePolicy: Ignore`. For `validate.cel`, `convert` adds the `has()` guards that the search shows to be missing, and declines if errors remain"
  directions: [admits-more, other-message]
  scope: conversion
- id: convert-lookups
  about: Lookups
  what: A lookup that cannot change the result is not made, so its failure denies nothing
  reason: CEL evaluates variables on first use
  directions: [admits-more]
  scope: conversion
- id: convert-computed-texts
  about: Computed strings
  what: Two computed strings are not compared as durations or ranges, so `1h` differs from `60m`
  reason: They are compared as text or as quantities
  directions: [admits-more, denies-more]
  scope: conversion
- id: convert-letter-case
  about: "`to_upper`, `to_lower`"
  what: Only ASCII letters change their case
  reason: CEL has no other function
  directions: [admits-more, denies-more, other-object]
  scope: conversion
- id: convert-spelled-pattern
  about: Pattern operators
  what: A value that spells out its pattern, such as the text "a | b", no longer fits it
  reason: The policy is declined if the search meets one
  directions: [denies-more]
- id: convert-wildcard-key
  about: Wildcard keys
  what: A wildcard key stands for the first matching key in alphabetical order
  reason: Maps have no order
  directions: [admits-more, denies-more]
  scope: conversion
- id: convert-messages
  about: Messages
  what: A variable in a message is not filled in, or is empty for Pod controllers
  reason: A Pod template usually has no name
  directions: [other-message]
- id: convert-scale-down
  about: Audit policies
  what: An audit also reports the scale-down of a violating workload
  reason: Only enforcing policies get the condition
  directions: [other-message]
- id: convert-pod-releases
  about: Native mutations
  what: An update that only changes the finalizers or owners of a Pod is not mutated
  reason: The API server would reject it
  directions: [other-object]
- id: convert-order
  about: Merges
  what: A changed container or `env` entry keeps its place unless the patch states an order, where Kyverno always moves it to the front
  reason: The reference is Portcullis' classic engine, with its [differences](differences.md)
  directions: [other-object]
- id: convert-repeated-items
  about: Repeated items
  what: Repeated `env` entries, ports and pull secrets all stay, where any merge in Kyverno keeps only the last
  reason: A CEL mutation changes only what it names
  directions: [other-object]
- id: convert-nulls
  about: Explicit `null`
  what: A null in a custom resource without a CRD is not taken for an absent field
  reason: Only the CRD tells which fields are nullable. The API server drops other nulls, which Kyverno's CLI keeps
  directions: [admits-more, denies-more]
  scope: conversion
- id: convert-signature-formats
  about: Signature formats
  what: A cosign signature now counts under a tag and in a bundle, whatever the rule's `type`
  reason: An ImageValidatingPolicy has no `type`
  directions: [admits-more]
  scope: conversion
- id: convert-certificate-timestamps
  about: Keyless bundles
  what: A keyless signature in a bundle now needs a certificate timestamp
  reason: One setting covers both formats
  directions: [denies-more]
- id: convert-image-annotation
  about: Image annotations
  what: The annotation `kyverno.io/verify-images` is no longer written
  reason: An ImageValidatingPolicy does not write it, and pins no skipped image
  directions: [other-object]
- id: convert-replication-controllers
  about: ReplicationControllers
  what: The images of a ReplicationController are verified in its Pods, and not in its template
  reason: Image policies have no rule for that kind
  directions: [admits-more]
  scope: conversion
- id: convert-exceptions-in-scans
  about: Exceptions
  what: "An exception with `background: false` now also applies to scans"
  reason: CEL exceptions have no such field
  directions: [other-message]
- id: convert-exemptions
  about: Exemptions of the installation
  what: Requests that the installation exempts by role, or by a setting that cannot be read, are now checked
  reason: A native policy does not know the requester's roles
  directions: [denies-more, other-object]
- id: convert-wildcard-values
  about: A loophole of `AnyIn` and its relatives
  what: As before, a `*` in an object's own value is a wildcard, so the capability `*` counts as `ALL`. `--literal-values` writes a plain comparison
  reason: The classic operators take both sides for patterns, and the conversion copies that as a regular expression
  directions: [other-message]
- id: convert-literal-values
  about: "`--literal-values`"
  what: As you asked, a `*` or `?` in an object's own value is now a plain character, so a rule against the verb `delete` admits the verb `*`
  reason: Check the rules about Roles and added capabilities by hand. Policies with a `context` keep their wildcards
  directions: [admits-more, denies-more]
  scope: conversion

#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_IMAGE_NOTES_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_IMAGE_NOTES_H_

// What the annotations of an object say about its images (docs/spec/kyverno-classic.md 10.3). The
// pass that verifies images notes there what came of it:
//
//   kyverno.io/verify-images: '{"ghcr.io/acme/shop:1":"pass"}'
//   kyverno.io/verify-images-scoped:
//     '{"version":1,"policies":{"/p":{"r":{"ghcr.io/acme/shop:1":"pass"}}}}'
//
// Anyone may write annotations, so no verdict relies on them. Pure; new values live in the arena of
// the request.

#include "doc/value.h"
#include "policy/kyverno/classic/policy.h"

namespace portcullis::policy::kyverno::classic {

// The notes of the rule at work: a map from images to "pass", "fail" or "skip". `object` may be
// null.
doc::Value ReadImageNotes(const doc::Value& object, const RuleRun& run);

// The object with `notes` in place of all that it said for the rule before.
doc::Value WithImageNotes(const doc::Value& object, const doc::Value& notes, const RuleRun& run);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_IMAGE_NOTES_H_

#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGE_UPDATES_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGE_UPDATES_H_

// Decides what classic and CEL image rules may do to workloads that already run (docs/images.md,
// "Existing workloads"): which requests they do not verify, and which tags they pin to a digest.
// All functions are pure.

#include <cstdint>
#include <string_view>

#include "doc/path.h"
#include "match/request.h"
#include "policy/common/context.h"

namespace portcullis::policy::kyverno {

// Returns true if an admission request can neither start an image nor bring the object into a
// rule's scope. Examples are a deletion, a scale-down, and an update of the status or finalizers.
// An image rule never denies such a request. The result is always false for a report, which is
// about the object itself.
bool StartsNothing(const RequestContext& context);

// Returns true if the object is a ReplicaSet with a controller. That controller compares the
// ReplicaSet with its own template and annotations, so an image rule must not change it.
bool MirrorsItsOwner(const match::AdmissionRequest& request);

// Returns the request's object. If an update changes `spec.FIELD` only by omitting image digests,
// the result has the stored value of that field instead.
doc::Value WithStoredPins(std::string_view field, const RequestContext& context);

// Says what `mutateDigest` does with an image tag.
struct Pinning {
  enum class Action : std::uint8_t {
    kResolve,  // pin the digest that the tag has now
    kRestore,  // the tag is already pinned, so write `stored` again
    // Keep the tag, because a digest would restart a container, start a rollout or change an
    // immutable field.
    kLeave,
  };
  Action action = Action::kResolve;
  std::string_view stored = {};  // points into the old object
};

// Decides whether to pin the image at `path` in the request's object. The image must not have a
// digest.
Pinning PinningOf(const RequestContext& context, doc::PathView path);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGE_UPDATES_H_

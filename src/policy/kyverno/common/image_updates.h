#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGE_UPDATES_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGE_UPDATES_H_

// What image rules, classic and CEL, may do to workloads that already run (docs/images.md,
// "Existing workloads"): which requests they do not verify, and which tags they pin. Pure.

#include <cstdint>
#include <string_view>

#include "doc/path.h"
#include "match/request.h"
#include "policy/common/context.h"

namespace portcullis::policy::kyverno {

// Whether an admission request can neither start an image nor bring the object into a rule's
// scope: a deletion, a scale-down, or an update of the status or of metadata such as finalizers.
// An image rule never denies it. Always false for a report, which is about the object.
bool StartsNothing(const RequestContext& context);

// Whether the object is a ReplicaSet with a controller. That controller compares the ReplicaSet
// with its own template and annotations, so an image rule must not change it.
bool MirrorsItsOwner(const match::AdmissionRequest& request);

// The object of the request, with the stored `spec.FIELD` if an update changes that only by leaving
// out digests.
doc::Value WithStoredPins(std::string_view field, const RequestContext& context);

// What `mutateDigest` does with a tag.
struct Pinning {
  enum class Action : std::uint8_t {
    kResolve,  // pin the digest that the tag has now
    kRestore,  // the update repeats a tag that is pinned already: write `stored` again
    kLeave,    // a digest would restart a container, start a rollout or change an immutable field
  };
  Action action = Action::kResolve;
  std::string_view stored = {};  // points into the old object
};

// `path` leads to an image without a digest in the object of the request.
Pinning PinningOf(const RequestContext& context, doc::PathView path);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGE_UPDATES_H_

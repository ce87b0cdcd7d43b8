#ifndef PORTCULLIS_PIPELINE_CHANGES_FIX_IMAGES_H_
#define PORTCULLIS_PIPELINE_CHANGES_FIX_IMAGES_H_

// Decides which changes made by image verification may be written to a manifest. Only the digests
// of verified images may. It is not thread-safe.

#include <span>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "policy/common/verdict.h"
#include "world/policy_sources.h"

namespace portcullis::pipeline {

// Returns `mutated` with Kyverno's verify-images annotations reset to their state in `written`.
// These annotations describe a single admission request, so they do not belong in a manifest.
doc::Value WithoutVerificationNotes(const doc::Value& written, const doc::Value& mutated,
                                    base::Arena& arena);

// If any image check of the object failed, returns all policies that checked its images. Otherwise
// returns an empty list.
std::vector<const policy::PolicyInfo*> PoliciesThatMustNotPin(
    std::span<const policy::ResultRow> rows, world::PolicySources& sources);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CHANGES_FIX_IMAGES_H_

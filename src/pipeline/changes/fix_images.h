#ifndef PORTCULLIS_PIPELINE_CHANGES_FIX_IMAGES_H_
#define PORTCULLIS_PIPELINE_CHANGES_FIX_IMAGES_H_

// Which changes of image verification belong in a manifest: only the digests of verified images.
// One thread.

#include <span>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "policy/common/verdict.h"
#include "world/policy_sources.h"

namespace portcullis::pipeline {

// `mutated` with the verification annotations as `written` has them. They describe one admission.
doc::Value WithoutVerificationNotes(const doc::Value& written, const doc::Value& mutated,
                                    base::Arena& arena);

// All policies that checked the object's images if any of those checks failed; otherwise none.
std::vector<const policy::PolicyInfo*> PoliciesThatMustNotPin(
    std::span<const policy::ResultRow> rows, world::PolicySources& sources);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CHANGES_FIX_IMAGES_H_

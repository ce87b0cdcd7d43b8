#ifndef PORTCULLIS_ANALYSIS_RANDOM_VALUES_H_
#define PORTCULLIS_ANALYSIS_RANDOM_VALUES_H_

// Which edits of a generate rule make the controllers generate its random values again. The
// controllers and the warnings both ask here. Pure.

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::analysis {

// The parts of a generate rule whose change replaces its random values: `variables` and `generate`
// of a CEL policy, or a classic rule without settings such as `synchronize`. `rule` is the classic
// rule, or the spec of the CEL policy.
doc::Value PartsBehindValues(const doc::Value& rule, bool is_classic, base::Arena& arena);

// `rule` without `synchronize`, `generateExisting` and `orphanDownstreamOnPolicyDelete`.
// Checkpoints store a digest of the result, so its form must not change.
doc::Value WithoutSyncSettings(const doc::Value& rule, bool is_classic, base::Arena& arena);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_RANDOM_VALUES_H_

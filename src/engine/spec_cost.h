#ifndef PORTCULLIS_ENGINE_SPEC_COST_H_
#define PORTCULLIS_ENGINE_SPEC_COST_H_

// Decides whether a Kyverno policy or exception would cost too much to compile, without compiling
// it. The YAML inside a patch or a template counts as part of the `spec`, with each alias written
// out. docs/reference/server-guarantees.md lists the limits. Pure and thread-safe.

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::engine {

// The error names the limit, and the field at which the `spec` exceeds it.
base::Result<void> CheckSpecCost(const doc::Value& policy);

// Whether an update leaves all that CheckSpecCost reads as it is. `stored` is null for a new
// policy.
bool HasSameCost(const doc::Value& policy, const doc::Value& stored);

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_SPEC_COST_H_

#ifndef PORTCULLIS_ENGINE_SPEC_COST_H_
#define PORTCULLIS_ENGINE_SPEC_COST_H_

// Estimates the memory to compile a Kyverno policy or exception, without compiling it. The YAML
// inside a patch or a template counts as part of the `spec`, with each alias written out.
// References can put variables together from several strings, so each JMESPath expression and each
// reference adds its own share just before it is compiled. docs/reference/server-guarantees.md
// lists the limits.

#include <cstddef>

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::engine {

inline constexpr std::size_t kMostSpecMemory = std::size_t{24} << 20;
inline constexpr const char* kSpecTakesTooMuchMemory =
    "its values and expressions could take more than 24 MiB to compile";

// Asks base::MayCompile for the memory. The error names the limit, and the field at which the
// `spec` exceeds it.
base::Result<void> CheckSpecCost(const doc::Value& policy);

// Whether an update leaves all that CheckSpecCost reads as it is. `stored` is null for a new
// policy.
bool HasSameCost(const doc::Value& policy, const doc::Value& stored);

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_SPEC_COST_H_

#ifndef PORTCULLIS_ENGINE_SPEC_COST_H_
#define PORTCULLIS_ENGINE_SPEC_COST_H_

// Estimates the memory that compiling a Kyverno policy or exception needs, without compiling it.
// The YAML inside a patch or a template counts as part of the `spec`, with each alias expanded.
// JMESPath expressions and `$( )` references are counted later, just before each is compiled,
// because references can assemble a variable from several strings.
// docs/reference/server-guarantees/limits.md lists the limits.

#include <cstddef>

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::engine {

inline constexpr std::size_t kMostSpecMemory = std::size_t{24} << 20;
inline constexpr const char* kSpecTakesTooMuchMemory =
    "its values and expressions could take more than 24 MiB to compile";

// Charges the estimated memory to base::MayCompile. If a limit is exceeded, the error names the
// limit and the field of the `spec` at which that happened.
base::Result<void> CheckSpecCost(const doc::Value& policy);

// Returns true if an update changes nothing that CheckSpecCost reads. `stored` is null for a new
// policy.
bool HasSameCost(const doc::Value& policy, const doc::Value& stored);

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_SPEC_COST_H_

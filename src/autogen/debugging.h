#ifndef PORTCULLIS_AUTOGEN_DEBUGGING_H_
#define PORTCULLIS_AUTOGEN_DEBUGGING_H_

// Lets a validating CEL policy that checks debug containers see the request of `kubectl debug`,
// which is the only one that can add such a container (docs/policies.md, "What a rule for Pods does
// not see"). The function is pure.

#include <optional>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::autogen {

// The subresource of Pods through which `kubectl debug` adds a container.
inline constexpr std::string_view kDebugSubresource = "ephemeralcontainers";

// Returns the `matchConstraints` of a policy of this kind, with `pods/ephemeralcontainers` in each
// rule that matches or excludes updates of Pods. Returns nothing if they stay as they are written.
std::optional<doc::Value> ConstraintsWithDebugging(std::string_view kind, const doc::Value& spec,
                                                   base::Arena& arena);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_DEBUGGING_H_

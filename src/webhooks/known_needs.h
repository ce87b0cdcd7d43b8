#ifndef PORTCULLIS_WEBHOOKS_KNOWN_NEEDS_H_
#define PORTCULLIS_WEBHOOKS_KNOWN_NEEDS_H_

// A caching version of NeedsOf, which works out what each policy needs from a webhook, such as its
// rules and selectors. The server calls it again after each change of its policies. Only the thread
// that builds the server's snapshots may use it.

#include <functional>
#include <span>
#include <vector>

#include "engine/policy_set.h"
#include "webhooks/needs.h"

namespace portcullis::webhooks {

// Returns the compiled document of a policy, or null if it has none.
using CompiledOfPolicy = std::function<const engine::SetDocument*(const policy::PolicyInfo&)>;

// Returns what each policy needs from a webhook. Each result is cached in the policy's document,
// which also owns its values. No note is added for a policy that does nothing at admission.
std::vector<PolicyNeed> KnownNeedsOf(const engine::Snapshot& snapshot,
                                     const CompiledOfPolicy& compiled_of,
                                     std::span<const doc::Value> attached,
                                     input::Diagnostics& notes);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_KNOWN_NEEDS_H_

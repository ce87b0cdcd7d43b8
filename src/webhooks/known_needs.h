#ifndef PORTCULLIS_WEBHOOKS_KNOWN_NEEDS_H_
#define PORTCULLIS_WEBHOOKS_KNOWN_NEEDS_H_

// NeedsOf for a server, which asks again after each change. Only for the thread that builds its
// snapshots.

#include <functional>
#include <span>
#include <vector>

#include "engine/policy_set.h"
#include "webhooks/needs.h"

namespace portcullis::webhooks {

// Null: the policy has no document.
using CompiledOfPolicy = std::function<const engine::SetDocument*(const policy::PolicyInfo&)>;

// Each need is kept with its document, and its values live there. A policy that does nothing at
// admission gets no note.
std::vector<PolicyNeed> KnownNeedsOf(const engine::Snapshot& snapshot,
                                     const CompiledOfPolicy& compiled_of,
                                     std::span<const doc::Value> attached,
                                     input::Diagnostics& notes);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_KNOWN_NEEDS_H_

#ifndef PORTCULLIS_SERVER_WIDENED_CLEANUP_H_
#define PORTCULLIS_SERVER_WIDENED_CLEANUP_H_

// Recognises an update after which a policy deletes everywhere because a list has lost its last
// item (docs/reference/controller-reference/cleanup.md, "Empty lists"). A template then renders
// `namespaces:` without a value, and the API server drops that key. The new version alone looks
// like a policy that was meant to have no limit, so only a comparison shows the mistake. The
// function is pure.

#include <optional>

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::server {

// Returns the reason to refuse the update, if a filter of a cleanup policy's `match` loses its
// `namespaces` or `names`, or a DeletingPolicy's `resourceNames` become an empty list. `before` is
// null for a creation, which is never refused.
std::optional<base::Error> FindWidenedCleanup(const doc::Value& before, const doc::Value& after);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_WIDENED_CLEANUP_H_

#ifndef PORTCULLIS_ENGINE_PREVIEW_H_
#define PORTCULLIS_ENGINE_PREVIEW_H_

// Helps a report to predict what the background controllers would do. They do not see an admission
// request, but read the stored object, with its status and its age. All functions are pure.

#include <cstddef>

#include "base/arena.h"
#include "doc/value.h"
#include "match/request.h"
#include "policy/common/verdict.h"

namespace portcullis::engine {

// Returns true if the manifest was exported from a cluster, which shows in its UID.
bool IsExported(const doc::Value& manifest);

// Returns `created` with the status and timestamps from `manifest`, which a simulated CREATE has
// reset.
doc::Value WithWrittenState(doc::Value created, const doc::Value& manifest, base::Arena& arena);

// Removes the changes that the controllers would not make: any change for a request in kube-system
// or kube-node-lease, and the deletion of an object that is already being deleted. The affected
// passing rows from `first_row` on become skips that give the reason.
void WithdrawSparedChanges(const match::AdmissionRequest& request, std::size_t first_row,
                           policy::Verdict& verdict);

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_PREVIEW_H_

#ifndef PORTCULLIS_ENGINE_PREVIEW_H_
#define PORTCULLIS_ENGINE_PREVIEW_H_

// Makes a report show what the controllers would do. They do not see an admission request: they
// read the stored object, with its status and its age. Pure functions.

#include <cstddef>

#include "base/arena.h"
#include "doc/value.h"
#include "match/request.h"
#include "policy/common/verdict.h"

namespace portcullis::engine {

// Whether the manifest was read from a cluster, which has given it a UID.
bool IsExported(const doc::Value& manifest);

// Returns `created` with the status and timestamps that `manifest` states. A CREATE resets those.
doc::Value WithWrittenState(doc::Value created, const doc::Value& manifest, base::Arena& arena);

// Takes back what the controllers would not do for an existing object, and turns the passes from
// `first_row` on into skips that say why.
void WithdrawSparedChanges(const match::AdmissionRequest& request, std::size_t first_row,
                           policy::Verdict& verdict);

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_PREVIEW_H_

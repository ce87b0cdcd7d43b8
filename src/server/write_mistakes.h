#ifndef PORTCULLIS_SERVER_WRITE_MISTAKES_H_
#define PORTCULLIS_SERVER_WRITE_MISTAKES_H_

// Tells whoever writes a valid policy or exception what `portcullis check` would say about it
// (docs/reference/checking-files/check.md). The functions are thread-safe.

#include <chrono>

#include "base/arena.h"
#include "doc/value.h"
#include "engine/evaluate.h"
#include "match/request.h"
#include "server/generation.h"

namespace portcullis::server {

// Denies the write if it introduces a provable mistake, or an error for which the policy would deny
// every object that it matches. What the stored version already has is allowed, so that it can be
// edited. If `ignores_failures` is true, an error denies no object, and so does not count. It
// also denies an update that widens a cleanup by an emptied list (server/widened_cleanup.h).
void RefuseNewMistakes(const match::AdmissionRequest& request, const Generation& generation,
                       bool ignores_failures, engine::Answer& answer, base::Arena& arena);

// Adds as many of the warnings as the API server passes on beside those that `answer` has, so call
// it last. It starts no further search once it has used `cpu_time`. If anything is left out, the
// last warning says so.
void AddMistakes(const doc::Value& policy, const Generation& generation,
                 std::chrono::nanoseconds cpu_time, engine::Answer& answer, base::Arena& arena);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_WRITE_MISTAKES_H_

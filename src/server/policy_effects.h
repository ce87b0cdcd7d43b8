#ifndef PORTCULLIS_SERVER_POLICY_EFFECTS_H_
#define PORTCULLIS_SERVER_POLICY_EFFECTS_H_

// Leaves a trace of what each policy did to a request: it counts the denials and the uses of
// exceptions, and logs the mutations and exemptions (docs/server-monitoring.md). It only reads the
// finished answer, and its log lines hold names, but never a value of the object.

#include <cstddef>
#include <string_view>

#include "server/attempt.h"
#include "webhooks/post.h"

namespace portcullis::server {

// Call this once for each answered request. `thread` is the index of the caller's counters in
// ServerState::loops.
void NoteEffects(const Attempt::Inputs& inputs, const Attempt& attempt,
                 const webhooks::Reply& reply, std::size_t thread, std::string_view traceparent);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_POLICY_EFFECTS_H_

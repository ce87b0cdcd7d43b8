#ifndef PORTCULLIS_ANALYSIS_DELETIONS_H_
#define PORTCULLIS_ANALYSIS_DELETIONS_H_

// Works out whether Kyverno deletes the objects of a synchronized generate rule when their trigger
// is deleted or stops matching. The function is pure.

#include <cstdint>

#include "doc/value.h"
#include "match/request.h"

namespace portcullis::analysis {

// kSometimes means that the deletion depends on the request, for example on who sends it. A watch
// event does not show the request, so our controllers delete the objects only for kAlways.
enum class Deletes : std::uint8_t { kNever, kSometimes, kAlways };

// Returns whether Kyverno deletes the generated objects after `operation` on their trigger.
// `operation` is DELETE, or an UPDATE after which the trigger no longer matches. `rule` is ignored
// unless `document` is a classic policy.
Deletes DeletesOn(match::Operation operation, const doc::Value& document, const doc::Value& rule);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_DELETIONS_H_

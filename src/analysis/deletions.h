#ifndef PORTCULLIS_ANALYSIS_DELETIONS_H_
#define PORTCULLIS_ANALYSIS_DELETIONS_H_

// Works out whether Kyverno deletes the objects of a synchronized generate rule when their trigger
// is deleted or stops matching. The function is pure.

#include <cstdint>

#include "doc/value.h"
#include "match/request.h"

namespace portcullis::analysis {

// kSometimes means that it depends on the request, for example on who sends it. A watch does not
// show that, so our controllers delete the objects only for kAlways.
enum class Deletes : std::uint8_t { kNever, kSometimes, kAlways };

// `operation` is DELETE, or an UPDATE after which the trigger no longer matches. `rule` is ignored
// unless `document` is a classic policy.
Deletes DeletesOn(match::Operation operation, const doc::Value& document, const doc::Value& rule);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_DELETIONS_H_

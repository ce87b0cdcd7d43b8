#ifndef PORTCULLIS_ANALYSIS_DELETIONS_H_
#define PORTCULLIS_ANALYSIS_DELETIONS_H_

// Which requests about a trigger make Kyverno delete the objects of a synchronized generate rule.
// A pure function.

#include <cstdint>

#include "doc/value.h"
#include "match/request.h"

namespace portcullis::analysis {

// A watch shows neither the requester nor which filter has matched, so only kAlways deletes here.
enum class Deletes : std::uint8_t { kNever, kSometimes, kAlways };

// `operation` is DELETE, or an UPDATE after which the trigger no longer matches. `rule` is only
// read for a classic policy.
Deletes DeletesOn(match::Operation operation, const doc::Value& document, const doc::Value& rule);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_DELETIONS_H_

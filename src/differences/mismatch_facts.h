#ifndef PORTCULLIS_DIFFERENCES_MISMATCH_FACTS_H_
#define PORTCULLIS_DIFFERENCES_MISMATCH_FACTS_H_

// What a row may ask about one mismatch of the differential test, so that it excuses only the
// difference that it describes (table/README.md, "Mismatches"). Pure functions.

#include <span>
#include <string>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::differences {

// A list of the conditions of a classic rule or exception, each with its `operator` and with what
// its `value` gives for the request. In a loop there is one for each element. A condition whose
// value needs a lookup, or cannot be evaluated, is left out. `rule` is an item of FactsOf.
doc::Value ConditionValues(const doc::Value& rule, const doc::Value& mismatch, base::Arena& arena);

// Whether each of these JSON pointers lies at, below or above a field that one of the rules writes.
bool AreWrittenBy(std::span<const std::string> pointers, const doc::Value& rules);

}  // namespace portcullis::differences

#endif  // PORTCULLIS_DIFFERENCES_MISMATCH_FACTS_H_

#ifndef PORTCULLIS_DIFFERENCES_MISMATCH_FACTS_H_
#define PORTCULLIS_DIFFERENCES_MISMATCH_FACTS_H_

// Computes facts about one mismatch of the differential test against Kyverno. A row of the table
// uses them to excuse only the difference that it describes (table/README.md, "Mismatches"). The
// functions are pure.

#include <span>
#include <string>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::differences {

// Returns the conditions of a classic rule or exception, each with its `operator` and with its
// `value` evaluated for the request. A condition in a loop appears once for each element. One whose
// value needs a lookup, or cannot be evaluated, is left out. `rule` is an item of FactsOf.
doc::Value ConditionValues(const doc::Value& rule, const doc::Value& mismatch, base::Arena& arena);

// Returns true if each JSON pointer lies at, below or above a field that one of the rules writes.
bool AreWrittenBy(std::span<const std::string> pointers, const doc::Value& rules);

}  // namespace portcullis::differences

#endif  // PORTCULLIS_DIFFERENCES_MISMATCH_FACTS_H_

#ifndef PORTCULLIS_MISTAKES_CERTAIN_FAILURES_H_
#define PORTCULLIS_MISTAKES_CERTAIN_FAILURES_H_

// Proves that a Kyverno policy, CEL or classic, ends in an error for every object that it matches,
// and so denies them all (docs/reference/checking-files/check.md). The webhook refuses such a
// policy, so whatever depends on a branch, a loop or an unknown schema is no proof. The function is
// thread-safe, and its time is linear in the policy's size for each matched kind.

#include <string>

#include "base/error.h"
#include "doc/value.h"
#include "schema/schema.h"

namespace portcullis::mistakes {

// Returns the reasons, each with the field path of its expression, or nothing if there is no proof.
// A message names no position, so it stays the same while other parts of the policy are edited. The
// policy must have loaded.
base::ErrorList FindCertainFailures(const doc::Value& policy, const schema::TypeTable& types);

// Returns a whole sentence about one of those reasons, which includes the consequence.
inline std::string DescribeCertainFailure(const base::Error& failure) {
  return "the policy fails on every object that it matches, and so denies them all: " +
         failure.message;
}

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_CERTAIN_FAILURES_H_

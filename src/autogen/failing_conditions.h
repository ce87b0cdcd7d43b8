#ifndef PORTCULLIS_AUTOGEN_FAILING_CONDITIONS_H_
#define PORTCULLIS_AUTOGEN_FAILING_CONDITIONS_H_

// Finds expressions that can end in an error in a native policy, but not in its source. Such an
// error denies a compliant object, or under failurePolicy Ignore admits any object. Pure.

#include <string>
#include <string_view>

#include "doc/value.h"

namespace portcullis::autogen {

// For the condition of a PolicyException, whose error CEL cannot turn into false.
// False only if `condition` compares fields that every request for `policy` has, or that it guards
// with has(), `in` or `.?`. `policy` is a whole ValidatingPolicy or MutatingPolicy.
bool MayFail(std::string_view condition, const doc::Value& policy);

// Kyverno allows `orValue` on any value, and the API server only on an optional one. Gives the
// first expression in the `spec` of a native policy that may rely on that, or nothing.
std::string FindLenientOrValue(const doc::Value& spec);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_FAILING_CONDITIONS_H_

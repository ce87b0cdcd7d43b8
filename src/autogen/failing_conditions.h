#ifndef PORTCULLIS_AUTOGEN_FAILING_CONDITIONS_H_
#define PORTCULLIS_AUTOGEN_FAILING_CONDITIONS_H_

// Finds expressions that can end in an error in a native policy, but not in the Kyverno policy from
// which it is generated. Such an error denies a compliant object, or under failurePolicy Ignore
// admits any object. The functions are pure.

#include <string>
#include <string_view>

#include "doc/value.h"

namespace portcullis::autogen {

// Returns true if the `condition` of a PolicyException may end in an error, which CEL cannot turn
// into false. Returns false only if each field that it compares is in every request for `policy`,
// or is guarded with has(), `in` or `.?`. `policy` is a whole ValidatingPolicy or MutatingPolicy.
bool MayFail(std::string_view condition, const doc::Value& policy);

// Returns the first expression in a native policy's `spec` that may call `orValue` on a value that
// is not optional, or "" if there is none. Kyverno allows such a call, but the API server does not.
std::string FindLenientOrValue(const doc::Value& spec);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_FAILING_CONDITIONS_H_

#ifndef PORTCULLIS_AUTOGEN_FAILING_CONDITIONS_H_
#define PORTCULLIS_AUTOGEN_FAILING_CONDITIONS_H_

// Whether a condition of a PolicyException can end in an error. In the match conditions of a native
// policy, an error denies a compliant object, or under failurePolicy Ignore admits any object, and
// CEL cannot turn an error into false. Pure.

#include <string_view>

#include "doc/value.h"

namespace portcullis::autogen {

// False only if `condition` compares fields that every request for `policy` has, or that it guards
// with has(), `in` or `.?`. `policy` is a whole ValidatingPolicy or MutatingPolicy.
bool MayFail(std::string_view condition, const doc::Value& policy);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_FAILING_CONDITIONS_H_

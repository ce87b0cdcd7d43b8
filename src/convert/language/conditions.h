#ifndef PORTCULLIS_CONVERT_LANGUAGE_CONDITIONS_H_
#define PORTCULLIS_CONVERT_LANGUAGE_CONDITIONS_H_

// Translates `preconditions` and `deny.conditions` into CEL. The results must agree with
// src/pattern/operators.cc, which evaluates them.

#include "convert/language/scope.h"

namespace portcullis::convert {

// Translates the conditions in the member `name` of `owner`. If there are none, the result holds.
Verdict TranslateConditions(const doc::Value& owner, const std::string& name, const Scope& scope);

// Translates one `{key, operator, value}`.
Verdict TranslateCondition(const doc::Value& condition, const Scope& scope);

// Returns `first && second`. An error in `second` counts only if `first` holds.
Verdict Both(const Verdict& first, const Verdict& second);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_LANGUAGE_CONDITIONS_H_

#ifndef PORTCULLIS_CONVERT_LANGUAGE_CONDITIONS_H_
#define PORTCULLIS_CONVERT_LANGUAGE_CONDITIONS_H_

// `preconditions` and `deny.conditions`. It mirrors src/pattern/operators.cc.

#include "convert/language/scope.h"

namespace portcullis::convert {

// The conditions in the member `name` of `owner`. Without any they hold.
Verdict TranslateConditions(const doc::Value& owner, const std::string& name, const Scope& scope);

// One `{key, operator, value}`.
Verdict TranslateCondition(const doc::Value& condition, const Scope& scope);

// `first && second`, where the second is only evaluated if the first holds.
Verdict Both(const Verdict& first, const Verdict& second);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_LANGUAGE_CONDITIONS_H_

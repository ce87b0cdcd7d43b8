#ifndef PORTCULLIS_CONVERT_RULES_AUTHORED_CEL_H_
#define PORTCULLIS_CONVERT_RULES_AUTHORED_CEL_H_

// A classic rule fails if one of its CEL expressions reads an absent field. A CEL policy reports an
// error instead, which an Audit policy does not count as a violation. Pure.

#include <functional>
#include <set>
#include <string>
#include <string_view>

namespace portcullis::convert {

// The expression, but false where it would have failed because one of these fields is absent.
//
//   object.spec.rules.all(r, f(r))   becomes   has(object.spec.rules) && object.spec.rules.all(...)
std::string WithGuards(const std::string& expression, const std::set<std::string>& fields);

// Applies `change` to each stretch of an expression between its strings and comments.
std::string WithCodeChanged(std::string_view expression,
                            const std::function<std::string(std::string)>& change);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_AUTHORED_CEL_H_

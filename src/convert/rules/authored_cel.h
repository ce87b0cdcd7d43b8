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

// A name in an expression, with the field that is selected from it: `object.spec`, or `params`.
struct Reference {
  std::string name;
  std::string field;  // empty if none is, or only an optional one
};

// The expression with each reference as `change` leaves it. Everything else stays as it is written.
std::string WithReferencesChanged(const std::string& expression,
                                  const std::function<void(Reference&)>& change);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_AUTHORED_CEL_H_

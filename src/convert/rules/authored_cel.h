#ifndef PORTCULLIS_CONVERT_RULES_AUTHORED_CEL_H_
#define PORTCULLIS_CONVERT_RULES_AUTHORED_CEL_H_

// Edits the CEL expressions that a classic rule already contains. Such a rule fails if an
// expression reads a missing field. A CEL policy reports an error instead, which an Audit policy
// does not count as a violation, so has() tests (guards) are added. The functions are pure.

#include <functional>
#include <set>
#include <string>
#include <string_view>

namespace portcullis::convert {

// Returns `expression` with guards that make it false, instead of an error, if one of `fields` is
// missing. For example:
//
//   object.spec.rules.all(r, f(r))   becomes   has(object.spec.rules) && object.spec.rules.all(...)
std::string WithGuards(const std::string& expression, const std::set<std::string>& fields);

// An identifier in an expression and the field that is selected from it, such as `object` and
// `spec`.
struct Reference {
  std::string name;
  std::string field;  // empty if no field is selected, or only with `.?`
  // The constant key that is selected from that field, in any way. Changing it has no effect.
  std::string key = {};
};

// Returns `expression` after letting `change` edit each Reference in it. All other text stays as
// written.
std::string WithReferencesChanged(const std::string& expression,
                                  const std::function<void(Reference&)>& change);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_AUTHORED_CEL_H_

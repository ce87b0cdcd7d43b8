#ifndef PORTCULLIS_CONVERT_RULES_CHECKS_H_
#define PORTCULLIS_CONVERT_RULES_CHECKS_H_

// The body of a `validate` rule, as the conditions under which it fails.

#include <string>
#include <vector>

#include "convert/rules/rule.h"
#include "convert/rules/selection.h"

namespace portcullis::convert {

// Becomes one validation. `fails` is false where `error` is true, except in a loop: one element
// may fail and another have an error, and the first of them decides.
struct Check {
  Expr fails = Bool(false);
  Expr error = Bool(false);
  Expr message;  // null if the text has no variables, or none that can be converted
  std::string text;
  Expr fails_first = nullptr;      // whether its loop ends at a failure; null: the same as `fails`
  bool may_fail_as_error = false;  // `fails` includes errors; see MayFailAsError
};

// Whether a failure comes before any error.
Expr FailsFirst(const std::vector<Check>& checks);

// `pattern`, `anyPattern`, `deny` and `foreach` (checks.cc).
std::vector<Check> ChecksOf(const model::Check& validate, const Scope& scope);

// `podSecurity` (pod_security.cc).
std::vector<Check> PodSecurityChecks(const doc::Value& settings, const Selection& selection,
                                     View view, Job& job);

// A message on one line, as the API server wants it.
std::string OneLine(std::string_view message);
std::string ReplacedAll(std::string text, std::string_view from, std::string_view to);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_CHECKS_H_

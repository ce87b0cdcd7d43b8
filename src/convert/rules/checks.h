#ifndef PORTCULLIS_CONVERT_RULES_CHECKS_H_
#define PORTCULLIS_CONVERT_RULES_CHECKS_H_

// Translates the body of a `validate` rule into the conditions under which it fails.

#include <string>
#include <vector>

#include "convert/rules/rule.h"
#include "convert/rules/selection.h"

namespace portcullis::convert {

// One check, which becomes one validation of the new policy. `fails` and `error` are never both
// true, except in a loop: one element may fail and another have an error, and the earlier one
// decides.
struct Check {
  Expr fails = Bool(false);
  Expr error = Bool(false);
  // The messageExpression. It is null if the message has no variables, or if they cannot be
  // converted.
  Expr message;
  std::string text;
  // True if the check's loop meets a failure before any error. If it is null, `fails` applies.
  Expr fails_first = nullptr;
  // True if `fails` includes cases that the classic engine reports as errors (see MayFailAsError).
  bool may_fail_as_error = false;
};

// Returns CEL that is true if one of the checks fails before any has an error.
Expr FailsFirst(const std::vector<Check>& checks);

// Translates `pattern`, `anyPattern`, `deny` or `foreach` into checks (checks.cc).
std::vector<Check> ChecksOf(const model::Rule& rule, const Scope& scope);

// Translates `podSecurity` into checks (pod_security.cc).
std::vector<Check> PodSecurityChecks(const doc::Value& settings, const Selection& selection,
                                     View view, Job& job);

// Returns `message` on one line, as the API server requires.
std::string OneLine(std::string_view message);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_CHECKS_H_

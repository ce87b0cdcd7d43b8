#ifndef PORTCULLIS_CONVERT_LANGUAGE_PATTERNS_H_
#define PORTCULLIS_CONVERT_LANGUAGE_PATTERNS_H_

// Translates a `validate.pattern` and its anchors into CEL. The results must agree with
// src/pattern/matcher.cc, which evaluates patterns.

#include "convert/language/scope.h"

namespace portcullis::convert {

// The conditions under which a pattern has each result. `fails` and `skips` are never both true. If
// neither is true, the value passes.
struct PatternOutcome {
  Expr fails = Bool(false);
  // True if an anchor says that the pattern does not apply to this value.
  Expr skips = Bool(false);
  // True if a global anchor causes the skip. The pattern is then skipped even if the keys beside
  // that anchor match.
  Expr skips_globally = Bool(false);
  // True if the value lacks the key of an anchor, which can turn a failure into an error (see
  // MayFailAsError).
  Expr misses_key = Bool(false);

  Expr Passes() const { return And(Not(fails), Not(skips)); }
};

PatternOutcome TranslatePattern(const doc::Value& pattern, const Cases& value, const Scope& scope);

// Returns true if some value could make the pattern matcher report a failure as an error. It does
// so if it has looked for the key of a conditional or existence anchor, and has found it nowhere.
bool MayFailAsError(const doc::Value& pattern, const Cases& value, const Scope& scope);

// Returns the condition under which a variable in this part of a policy cannot be substituted.
Expr WhenUnfilled(const doc::Value& part, const Scope& scope);

// Returns `part` with each reference, such as `$(./../x)`, replaced by its value.
doc::Value WithoutReferences(const doc::Value& part, Job& job);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_LANGUAGE_PATTERNS_H_

#ifndef PORTCULLIS_CONVERT_LANGUAGE_PATTERNS_H_
#define PORTCULLIS_CONVERT_LANGUAGE_PATTERNS_H_

// `validate.pattern` with its anchors. It mirrors src/pattern/matcher.cc.

#include "convert/language/scope.h"

namespace portcullis::convert {

// At most one of the two holds. If neither does, the value passes.
struct PatternOutcome {
  Expr fails = Bool(false);
  Expr skips = Bool(false);           // an anchor says that the pattern is not about this value
  Expr skips_globally = Bool(false);  // through a global anchor, which no sibling can outweigh
  Expr misses_key = Bool(false);      // see MayFailAsError

  Expr Passes() const { return And(Not(fails), Not(skips)); }
};

PatternOutcome TranslatePattern(const doc::Value& pattern, const Cases& value, const Scope& scope);

// A failure is an error if the matcher has looked for the key of a conditional or existence anchor,
// and has found it nowhere. False: no value leads to that.
bool MayFailAsError(const doc::Value& pattern, const Cases& value, const Scope& scope);

// When a variable in this part of a policy cannot be filled.
Expr WhenUnfilled(const doc::Value& part, const Scope& scope);

// The part with its references `$(./../x)` replaced.
doc::Value WithoutReferences(const doc::Value& part, Job& job);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_LANGUAGE_PATTERNS_H_

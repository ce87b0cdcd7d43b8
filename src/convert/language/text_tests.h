#ifndef PORTCULLIS_CONVERT_LANGUAGE_TEXT_TESTS_H_
#define PORTCULLIS_CONVERT_LANGUAGE_TEXT_TESTS_H_

// Translates the ways in which classic policies compare scalars: wildcards, quantities, durations
// and ranges. The results must agree with src/pattern/scalar.cc. The functions are pure, and each
// Expr that they return is a CEL condition.

#include <string_view>

#include "convert/language/cases.h"
#include "pattern/scalar.h"

namespace portcullis::convert {

// Returns a regular expression that matches the same strings as a pattern with `*` and `?`.
std::string WildcardRegex(std::string_view pattern);
// Tests whether the string `text` matches a pattern with `*` and `?`.
Expr MatchesWildcard(const Expr& text, std::string_view pattern);
// This overload takes a pattern that is known only at run time.
Expr MatchesWildcard(const Expr& text, const Case& pattern);
// Tests whether `text` matches at least one of the patterns.
Expr MatchesAnyWildcard(const Expr& text, const std::vector<std::string>& patterns);

Expr IsDurationText(const Expr& text);
inline Expr IsQuantityText(const Expr& text) { return Call("isQuantity", {text}, Type::kBool); }
// These two functions compare strings as quantities or durations. `op` is a CEL operator, such as
// "<".
Expr CompareQuantities(std::string_view op, const Expr& a, const Expr& b);
Expr CompareDurations(std::string_view op, const Expr& a, const Expr& b);

// Tests whether a scalar fits one term of a pattern, such as `>=1Gi`, `!*:latest` or `1-10`.
Expr FitsTerm(const Case& scalar, std::string_view term);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_LANGUAGE_TEXT_TESTS_H_

#ifndef PORTCULLIS_CONVERT_LANGUAGE_TEXT_TESTS_H_
#define PORTCULLIS_CONVERT_LANGUAGE_TEXT_TESTS_H_

// How classic policies compare scalars: wildcards, quantities, durations and ranges. It mirrors
// src/pattern/scalar.cc. Pure functions.

#include <string_view>

#include "convert/language/cases.h"
#include "pattern/scalar.h"

namespace portcullis::convert {

// A regular expression that matches what the pattern does.
std::string WildcardRegex(std::string_view pattern);
// Whether the string `text` matches a pattern with `*` and `?`.
Expr MatchesWildcard(const Expr& text, std::string_view pattern);
// The same for a pattern that is only known at run time.
Expr MatchesWildcard(const Expr& text, const Case& pattern);
// Whether it matches one of the patterns.
Expr MatchesAnyWildcard(const Expr& text, const std::vector<std::string>& patterns);

Expr IsDurationText(const Expr& text);
inline Expr IsQuantityText(const Expr& text) { return Call("isQuantity", {text}, Type::kBool); }
// `a OP b` for two strings that are quantities. `op` is a CEL operator.
Expr CompareQuantities(std::string_view op, const Expr& a, const Expr& b);
Expr CompareDurations(std::string_view op, const Expr& a, const Expr& b);

// Whether a scalar fits one term of a pattern, such as `>=1Gi`, `!*:latest` or `1-10`.
Expr FitsTerm(const Case& scalar, std::string_view term);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_LANGUAGE_TEXT_TESTS_H_

// Writes CEL for the comparisons in classic Kyverno patterns and conditions: wildcards, quantities,
// durations and ranges. A Case (cases.h) is a CEL value with what is known of its type.

#include "convert/language/text_tests.h"

#include <algorithm>

#include "base/text.h"
#include "go/text.h"
#include "pattern/operators.h"

namespace portcullis::convert {
namespace {

using pattern::Measures;
using pattern::Relation;

std::string_view OperatorOf(Relation relation) {
  constexpr std::string_view kOperators[] = {"==", "!=", ">", ">=", "<", "<="};
  return kOperators[static_cast<std::size_t>(relation)];
}

// Returns CEL that compares `value` with `bound` as durations, or else as quantities. It gives
// `otherwise` if neither fits both.
Expr CompareMeasures(const Case& value, std::string_view op, std::string_view bound,
                     const Expr& otherwise) {
  const Measures measures = Measures::Of(bound);
  if (value.is(Type::kInt) || value.is(Type::kDouble)) {
    if (!measures.is_quantity) {
      // The integer 0 is also a valid duration.
      if (!measures.is_duration || value.is(Type::kDouble)) return otherwise;
      return If(Equal(value.value, Int(0)), Binary(op, Int(0), Int(measures.duration)), otherwise);
    }
    std::int64_t whole = 0;
    if (go::ParseInt(bound, whole) == go::NumberStatus::kOk)
      return Binary(op, value.is(Type::kInt) ? value.value : Call("dyn", {value.value}),
                    Int(whole));
    return CompareQuantities(op, ToText(value.value), Text(bound));
  }
  const Expr text = TextOf(value);
  Expr out = otherwise;
  if (measures.is_quantity) {
    const Expr compared = CompareQuantities(op, text, Text(bound));
    // Quantities such as 500m also parse as durations, but keep their order, so they need no extra
    // comparison.
    if (value.shape.is_quantity) return compared;
    out = If(IsQuantityText(text), compared, out);
  }
  if (!measures.is_duration) return out;
  return If(IsDurationText(text), CompareDurations(op, text, Text(bound)), out);
}

// Returns the lower and the upper bound of a range such as `1-10` or `-5!--1`.
std::pair<std::string_view, std::string_view> EndsOf(std::string_view range) {
  const std::size_t dash = range.find('-', 1);
  return {range.substr(0, range[dash - 1] == '!' ? dash - 1 : dash), range.substr(dash + 1)};
}

}  // namespace

std::string WildcardRegex(std::string_view pattern) {
  const bool is_open_before = pattern.starts_with('*');
  const bool is_open_behind = pattern.ends_with('*');
  while (pattern.starts_with('*')) pattern.remove_prefix(1);
  while (pattern.ends_with('*')) pattern.remove_suffix(1);
  std::string out = base::HasWildcard(pattern) ? "(?s)" : "";
  if (!is_open_before) out += '^';
  for (const char c : pattern) {
    if (c == '*' || c == '?') {
      out += c == '*' ? ".*" : ".";
    } else {
      if (std::string_view("\\.+()|[]{}^$").find(c) != std::string_view::npos) out += '\\';
      out += c;
    }
  }
  return is_open_behind ? out : out + '$';
}

Expr MatchesWildcard(const Expr& text, std::string_view pattern) {
  if (!base::HasWildcard(pattern)) return Equal(text, Text(pattern));
  const std::size_t first = pattern.find_first_not_of('*');
  if (first == std::string_view::npos) return Bool(true);
  const std::string_view core = pattern.substr(first, pattern.find_last_not_of('*') + 1 - first);
  if (core == "?" && pattern != core) return Not(Equal(text, Text("")));
  if (base::HasWildcard(core)) return Test(text, "matches", Text(WildcardRegex(pattern)));
  return Test(text,
              first == 0               ? "startsWith"
              : pattern.ends_with('*') ? "contains"
                                       : "endsWith",
              Text(core));
}

Expr MatchesWildcard(const Expr& text, const Case& pattern) {
  Expr regex = TextOf(pattern);
  if (regex->op == Op::kString) return MatchesWildcard(text, regex->text);
  if (pattern.shape.is_plain || pattern.is(Type::kInt) || pattern.is(Type::kBool))
    return Equal(text, regex);
  // Between \Q and \E a regular expression takes everything literally.
  constexpr std::pair<const char*, const char*> kEscapes[] = {
      {R"(\E)", R"(\E\\E\Q)"}, {"*", R"(\E.*\Q)"}, {"?", R"(\E.\Q)"}};
  for (const auto& [from, to] : kEscapes)
    regex = Method(regex, "replace", {Text(from), Text(to)}, Type::kString);
  return Test(text, "matches", Plus(Plus(Text(R"((?s)^\Q)"), regex), Text(R"(\E$)")));
}

Expr MatchesAnyWildcard(const Expr& text, const std::vector<std::string>& patterns) {
  Exprs exact;
  Exprs tests;
  for (const std::string& pattern : patterns) {
    if (base::HasWildcard(pattern)) {
      tests.push_back(MatchesWildcard(text, pattern));
    } else {
      exact.push_back(Text(pattern));
    }
  }
  return Or(In(text, List(std::move(exact))), Or(tests));
}

Expr IsDurationText(const Expr& text) {
  return Test(text, "matches", Text("^[-+]?(0|(([0-9]+[.]?[0-9]*|[.][0-9]+)([nuµμm]?s|m|h))+)$"));
}

Expr CompareQuantities(std::string_view op, const Expr& a, const Expr& b) {
  const Expr left = Call("quantity", {a});
  const Expr right = Call("quantity", {b});
  if (op == "==" || op == "!=") return Binary(op, left, right);
  const Expr strict = Test(left, op == ">" || op == "<=" ? "isGreaterThan" : "isLessThan", right);
  return op.size() == 1 ? strict : Not(strict);
}

Expr CompareDurations(std::string_view op, const Expr& a, const Expr& b) {
  return Binary(op, Call("duration", {a}), Call("duration", {b}));
}

Expr FitsTerm(const Case& scalar, std::string_view text) {
  const pattern::Term term = pattern::Term::Of(text);
  if (scalar.is(Type::kBool)) {
    const auto fits = [&](bool value) {
      pattern::Subject subject(doc::Value::Bool(value));
      return Bool(term.Fits(subject));
    };
    return If(Equal(scalar.value, Bool(true)), fits(true), fits(false));
  }
  const auto compare = [&](std::string_view op, std::string_view bound) {
    return CompareMeasures(scalar, op, bound, Bool(false));
  };
  if (term.relation == Relation::kInside || term.relation == Relation::kOutside) {
    const auto [low, high] = EndsOf(text);
    return term.relation == Relation::kInside ? And(compare(">=", low), compare("<=", high))
                                              : Or(compare("<", low), compare(">", high));
  }
  if (term.relation > Relation::kNotEqual) return compare(OperatorOf(term.relation), term.text);
  Expr equal = MatchesWildcard(TextOf(scalar), term.text);
  // Numbers and quantities are never empty, so they always match `?*`.
  if ((scalar.is(Type::kInt) || scalar.shape.is_quantity) && term.text == "?*") equal = Bool(true);
  if (term.low.is_quantity || term.low.is_duration) equal = compare("==", term.text);
  return term.relation == Relation::kEqual ? equal : Not(equal);
}

}  // namespace portcullis::convert

// Translates the `validate.pattern` of a classic Kyverno rule, with its anchors, into CEL
// conditions for failing and for being skipped. `Cases` (cases.h) lists what a value can be, such
// as null or missing, each with a CEL condition.

#include "convert/language/patterns.h"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "base/text.h"
#include "convert/language/text_tests.h"
#include "convert/tree/simplify.h"
#include "go/text.h"
#include "json/json.h"
#include "pattern/operators.h"
#include "pattern/tree.h"
#include "variables/scan.h"
#include "variables/template.h"

namespace portcullis::convert {
namespace {

using doc::Value;
using pattern::Anchor;
using pattern::Entry;
using pattern::Purpose;
using PatternNode = pattern::Node;

// Splits a pattern such as `a & b | c` into its alternatives, and each of those into its terms. A
// `{{ }}` variable is never split.
std::vector<std::vector<std::string>> TermsOf(std::string_view text) {
  std::vector<std::vector<std::string>> out{{""}};
  for (const variables::Piece& piece : variables::ScanText(text).pieces) {
    if (!piece.hole.empty()) out.back().back() += piece.hole[0].source;
    for (const char c : piece.text) {
      if (c == '|') out.emplace_back();
      if (c == '|' || c == '&') {
        out.back().emplace_back();
      } else {
        out.back().back() += c;
      }
    }
  }
  for (std::vector<std::string>& terms : out) {
    for (std::string& term : terms) {
      term.erase(0, term.find_first_not_of(' '));
      term.erase(term.find_last_not_of(' ') + 1);
    }
  }
  return out;
}

class PatternTranslator {
 public:
  // `missing_key` identifies the key of one anchor in the pattern by its Entry::track number. If it
  // is given, the translator describes what happens to values that lack this key:
  // PatternOutcome::misses_key is the condition under which the matcher looks for the key and does
  // not find it. The translator then ignores negation anchors, `X(key)`, because the failure of
  // such an anchor is never reported as an error.
  explicit PatternTranslator(const Scope& scope, std::optional<std::uint32_t> missing_key = {})
      : scope_(scope),
        job_(scope.job()),
        missing_key_(missing_key),
        ignores_negations_(missing_key.has_value()) {}

  // Returns when `value` fails or skips the pattern `node`. A missing value is matched as null.
  PatternOutcome Match(const PatternNode& node, const Cases& value) {
    if (job_.refusal()) return {};
    Exprs fails;
    Exprs skips;
    Exprs global_skips;
    Exprs misses;
    for (const Case& one : OrNull(value, true)) {
      const PatternOutcome outcome = MatchCase(node, one);
      fails.push_back(And(one.when, outcome.fails));
      skips.push_back(And(one.when, outcome.skips));
      global_skips.push_back(And(one.when, outcome.skips_globally));
      misses.push_back(And(one.when, outcome.misses_key));
    }
    return {Simplify(Or(fails)), Simplify(Or(skips)), Simplify(Or(global_skips)), Or(misses)};
  }

 private:
  // Matches the pattern under an anchor that only needs to know whether the value passes. Negation
  // anchors always count here.
  PatternOutcome MatchUnderAnchor(const Entry& entry, const PatternNode& node,
                                  const Cases& value) const {
    PatternTranslator inner = *this;
    inner.purpose_ = entry.PurposeInside(purpose_);
    inner.ignores_negations_ = false;
    return inner.Match(node, value);
  }

  PatternOutcome MatchCase(const PatternNode& node, const Case& value) {
    using Kind = PatternNode::Kind;
    if (node.kind == Kind::kScalar) return {Not(FitsScalars(node.pattern, value))};
    const Type wanted = node.kind == Kind::kMap ? Type::kMap : Type::kList;
    if (!value.is(wanted) && (!value.is(Type::kAny) || value.shape.is_scalar)) return {Bool(true)};
    switch (node.kind) {
      case Kind::kMap:
        return MatchMap(node, value);
      case Kind::kEmptyList:
        return {Bool(true)};
      case Kind::kListOfScalars:
        return {Not(AllItems(node.items[0]->pattern, value))};
      case Kind::kListOfMaps:
        return MatchItems(*node.items[0], value);
      default:
        job_.Decline("patterns with lists of lists are not converted");
        return {};
    }
  }

  // Matches each item of a list against `node`. Skipped items are ignored, but the list is skipped
  // if all its items are.
  PatternOutcome MatchItems(const PatternNode& node, const Case& list) {
    const Case item = ItemOf(list);
    const PatternOutcome each = Match(node, {item});
    return {Loop("exists", list.value, item.value, each.fails),
            IsFalse(each.skips) ? each.skips
                                : And(Binary("!=", Size(list.value), Int(0)),
                                      Loop("all", list.value, item.value, each.skips)),
            Bool(false), Loop("exists", list.value, item.value, each.misses_key)};
  }

  // Returns the member of `map` that a pattern's key refers to. In a condition, a key with
  // wildcards refers to the first matching key in sorted order.
  Cases MemberFor(const Entry& entry, const Case& map) {
    if (HasVariables(Value::String(entry.key))) {
      const Job::Quote quote(job_, entry.key);
      return Then(scope_.FillText(entry.key), [&](const Case& key) {
        if (!key.shape.is_plain)
          job_.Decline("a variable in a key could hold a wildcard or anchor",
                       "read the key in `preconditions`, or in a validation's `deny`");
        return Member(map, key.value);
      });
    }
    if (!entry.wildcard) return Member(map, Text(entry.key));
    const Expr key = NewLocal("k", Type::kString);
    const Expr matches = MatchesWildcard(key, entry.key);
    const Expr keys = Method(Loop("filter", map.value, key, matches), "sort", {}, Type::kList);
    const Shape shape = map.shape.Item();
    return Choose(Loop("exists", map.value, key, matches),
                  Always(Select(map.value, Index(keys, Int(0)), false, shape.type), shape),
                  Always(State::kMissing));
  }

  // Translates an existence anchor: each of its patterns must match at least one item of the list.
  Expr HasItems(const Entry& entry, const Case& list, Expr& misses_key) {
    const PatternNode& node = *entry.node;
    if (!node.pattern.is_list() || (!list.is(Type::kList) && !list.is(Type::kAny)))
      return Bool(false);
    Exprs found;
    for (const PatternNode* wanted : node.items) {
      if (wanted->kind != PatternNode::Kind::kMap) return Bool(false);
      const Case item = ItemOf(list);
      const PatternOutcome each = MatchUnderAnchor(entry, *wanted, {item});
      found.push_back(Loop("exists", list.value, item.value, each.Passes()));
      misses_key = Or(misses_key, Loop("exists", list.value, item.value, each.misses_key));
    }
    return And(found);
  }

  // Returns CEL that is true if a label or annotation fails the entry, whose key has wildcards. A
  // key without an anchor also needs one that it matches.
  Expr SomeMatchFails(const Entry& entry, const Case& map) {
    const Expr key = NewLocal("k", Type::kString);
    const Expr matches = MatchesWildcard(key, entry.key);
    const Shape shape = map.shape.Item();
    const Cases value = Always(Select(map.value, key, false, shape.type), shape);
    const Expr absence_fails =
        entry.must_exist ? Bool(true) : Match(*entry.node, Always(State::kMissing)).fails;
    return Or(Loop("exists", map.value, key, And(matches, Match(*entry.node, value).fails)),
              And({Bool(entry.anchor == Anchor::kNone), absence_fails,
                   Not(Loop("exists", map.value, key, matches))}));
  }

  PatternOutcome MatchEntry(const Entry& entry, const Case& map) {
    if (entry.ChecksAllMatches(purpose_) && !HasVariables(Value::String(entry.key)))
      return {SomeMatchFails(entry, map)};
    const Cases member = MemberFor(entry, map);
    const Expr is_there = Not(WhenUnusable(member));
    if (entry.track == missing_key_ && !IsTrue(is_there))
      return {.skips = Bool(entry.anchor == Anchor::kCondition), .misses_key = Not(is_there)};
    if (entry.must_exist) return {Not(When(member, State::kValue))};
    if (entry.anchor == Anchor::kNegation) return {ignores_negations_ ? Bool(false) : is_there};
    if (entry.anchor == Anchor::kExistence) {
      PatternOutcome out;
      out.fails = Where(
          member, [&](const Case& list) { return Not(HasItems(entry, list, out.misses_key)); });
      return out;
    }
    PatternOutcome inner = entry.is_condition() ? MatchUnderAnchor(entry, *entry.node, member)
                                                : Match(*entry.node, member);
    if (entry.is_optional_list && purpose_ == Purpose::kChecks)
      inner = {.fails = inner.fails, .misses_key = And(Not(inner.skips), inner.misses_key)};
    switch (entry.anchor) {
      case Anchor::kEquality:
        return {And(is_there, inner.fails), And(is_there, inner.skips),
                And(is_there, inner.skips_globally), inner.misses_key};
      case Anchor::kCondition:
        return {.skips = Not(And(is_there, inner.Passes())), .misses_key = inner.misses_key};
      case Anchor::kGlobal: {
        const Expr skips = And(is_there, Not(inner.Passes()));
        return {Bool(false), skips, skips, inner.misses_key};
      }
      default:
        return inner;
    }
  }

  PatternOutcome MatchMap(const PatternNode& node, const Case& map) {
    Exprs own_skips;
    Exprs all_skip;
    Exprs fails;
    Exprs misses;
    for (const Entry& entry : node.anchored) {
      const PatternOutcome outcome = MatchEntry(entry, map);
      // The matcher looks for a map's own anchor keys first, so an earlier entry's failure cannot
      // hide a missing key.
      if (entry.track == missing_key_) {
        misses.push_back(outcome.misses_key);
      } else if (!IsFalse(outcome.misses_key)) {
        misses.push_back(And(Or(Or(own_skips), Not(Or(fails))), outcome.misses_key));
      }
      if (entry.anchor == Anchor::kCondition) own_skips.push_back(outcome.skips);
      if (!IsFalse(outcome.skips_globally))
        own_skips.push_back(And(Not(Or(fails)), outcome.skips_globally));
      all_skip.push_back(outcome.skips);
      fails.push_back(outcome.fails);
    }
    PatternOutcome out{And(Not(Or(own_skips)), Or(fails)),
                       Or(Or(own_skips), all_skip.empty() ? Bool(false) : And(all_skip))};
    // Among the entries without an anchor, the first that does not pass decides the result.
    for (const Entry& entry : node.plain) {
      const PatternOutcome next = MatchEntry(entry, map);
      if (!IsFalse(next.misses_key)) misses.push_back(And(out.Passes(), next.misses_key));
      // If nothing can be skipped, simplifying once at the end is enough, and much faster.
      if (IsFalse(out.skips) && IsFalse(next.skips)) {
        out.fails = Or(out.fails, next.fails);
        continue;
      }
      out = {Simplify(Or(out.fails, And(Not(out.skips), next.fails))),
             Simplify(Or(out.skips, And(Not(out.fails), next.skips))),
             Or(out.skips_globally, And(out.Passes(), next.skips_globally))};
    }
    out.misses_key = Or(misses);
    return out;
  }

  Expr AllItems(const Value& wanted, const Case& list) {
    const Case item = ItemOf(list);
    return Loop("all", list.value, item.value, FitsScalar(wanted, item));
  }

  // Matches a scalar pattern against a value. If the value is a list, every item must match.
  Expr FitsScalars(const Value& wanted, const Case& value) {
    if (value.is(Type::kList)) return AllItems(wanted, value);
    if (!value.is(Type::kAny) || value.shape.is_scalar || !wanted.is_string())
      return FitsScalar(wanted, value);
    return AllItems(wanted, Always(AsList(value), Shape::Of(Type::kList))[0]);
  }

  Expr FitsScalar(const Value& wanted, const Case& value) {
    if (HasVariables(wanted)) return FitsVariable(wanted, value);
    if (value.state != State::kValue) return Bool(pattern::MatchScalar(wanted, Value()));
    if (value.is(Type::kList) || value.is(Type::kMap)) return Bool(false);
    if (value.is(Type::kBool)) {
      return If(Equal(value.value, Bool(true)),
                Bool(pattern::MatchScalar(wanted, Value::Bool(true))),
                Bool(pattern::MatchScalar(wanted, Value::Bool(false))));
    }
    if (wanted.is_string()) return FitsText(wanted.as_string(), value);
    if (wanted.is_bool())
      return value.is(Type::kAny) ? Equal(value.value, Literal(wanted)) : Bool(false);
    if (wanted.is_null()) {
      if (!value.is(Type::kAny)) return Equal(value.value, ZeroOf(value.shape.type));
      return Or({Equal(value.value, Text("")), Equal(value.value, Int(0)),
                 Equal(value.value, Bool(false))});
    }
    if (value.is(Type::kInt))
      return wanted.is_int() ? Equal(value.value, Literal(wanted)) : Bool(false);
    return Equal(TextOf(value), Text(json::ToString(wanted)));
  }

  Expr FitsText(std::string_view wanted, const Case& value) {
    Exprs any;
    for (const std::vector<std::string>& terms : TermsOf(wanted)) {
      Exprs all;
      for (const std::string& term : terms) {
        all.push_back(HasVariables(Value::String(term)) ? FitsComputedTerm(term, value)
                                                        : FitsTerm(value, term));
      }
      any.push_back(And(all));
    }
    // A value also matches if it equals the whole pattern text. That matters for a URL with `&`, or
    // file contents that end in a line break.
    const bool is_data = wanted.find('&') != wanted.npos || go::TrimSpace(wanted) != wanted;
    if (is_data && any.size() == 1 && wanted.find_first_of("!<>") != 0 &&
        !HasVariables(Value::String(wanted)))
      any.push_back(Equal(TextOf(value), Text(wanted)));
    const Expr fits = Or(any);
    if (MaySpell(wanted, value) && !IsTrue(Replace(fits, TextOf(value), Text(wanted))))
      job_.Differs(difference::kSpelledPattern);
    return fits;
  }

  // Returns true if the value could equal the literal text of a pattern with operators, such as "a
  // | b". An image reference never can.
  static bool MaySpell(std::string_view wanted, const Case& value) {
    if (value.shape.is_quantity || (!value.is(Type::kString) && !value.is(Type::kAny)) ||
        (value.value->op == Op::kSelect && Is(value.value->args[1], Op::kString, "image")))
      return false;
    return pattern::Term::Of(wanted).relation == pattern::Relation::kInside ||
           (!value.shape.is_plain && wanted.find_first_of("|&!<>") != wanted.npos);
  }

  Expr FitsVariable(const Value& wanted, const Case& value) {
    const Job::Quote quote(job_, wanted.as_string());
    const Cases filled = scope_.Fill(wanted);
    if (variables::ScanText(wanted.as_string()).pieces.size() != 1 &&
        !std::ranges::all_of(filled, &Case::is_constant))
      return value.state == State::kValue ? FitsText(wanted.as_string(), value) : Bool(false);
    return Where(filled, [&](const Case& one) {
      if (one.state == State::kNull) return FitsScalar(Value(), value);
      if (one.is_constant()) {
        const Value constant = *ConstantOf(one.value, job_.arena());
        if (!HasVariables(constant) && !constant.is_list() && !constant.is_map())
          return FitsScalar(constant, value);
      }
      const bool is_exact = one.shape.is_plain || one.is(Type::kInt) || one.is(Type::kBool);
      if (!is_exact || one.is(Type::kList) || one.is(Type::kMap)) return DeclineComputed();
      if (value.state != State::kValue) return Bool(false);
      if (one.shape.is_quantity && value.shape.is_quantity)
        return CompareQuantities("==", TextOf(value), TextOf(one));
      if (one.is(Type::kString) && !one.shape.is_name) job_.Differs(difference::kComputedTexts);
      return one.is(value.shape.type) ? Equal(value.value, one.value)
                                      : Equal(TextOf(value), TextOf(one));
    });
  }

  Expr DeclineComputed() {
    job_.Decline("a variable in a pattern could hold operators or wildcards",
                 "compare the two values in `preconditions`, or in a validation's `deny`");
    return Bool(false);
  }

  // Translates a term with variables, such as `<={{ limit }}` or `{{ team }}-*`. The variables must
  // be known to hold no wildcards or operators.
  Expr FitsComputedTerm(const std::string& text, const Case& value) {
    const pattern::Term term = pattern::Term::Of(text);
    std::string_view rest = term.text;
    const bool is_open_before = rest.starts_with('*');
    const bool is_open_behind = rest.ends_with('*');
    rest = rest.substr(is_open_before ? 1 : 0);
    rest.remove_suffix(is_open_behind ? 1 : 0);
    const Cases filled = scope_.FillText(rest);
    // Put a number in place of each variable, to detect ranges such as `{{ low }}-{{ high }}`.
    std::string with_numbers;
    for (const variables::Piece& piece : variables::ScanText(text).pieces)
      with_numbers += piece.hole.empty() ? piece.text : "1";
    const pattern::Relation relation = pattern::Term::Of(with_numbers).relation;
    const bool is_range =
        relation == pattern::Relation::kInside || relation == pattern::Relation::kOutside;
    if (!ShapeOf(filled).is_plain || (is_range && !value.shape.is_name)) return DeclineComputed();
    const Expr bound = ValueOf(filled);
    const Expr found = TextOf(value);
    if (term.relation > pattern::Relation::kNotEqual) {
      if (!value.shape.is_quantity && !value.is(Type::kInt)) return DeclineComputed();
      const std::string op = text.substr(0, text[1] == '=' ? 2 : 1);
      return And(IsQuantityText(bound), CompareQuantities(op, found, bound));
    }
    const Expr equal = is_open_before ? Test(found, is_open_behind ? "contains" : "endsWith", bound)
                       : is_open_behind ? Test(found, "startsWith", bound)
                                        : Equal(found, bound);
    return term.relation == pattern::Relation::kEqual ? equal : Not(equal);
  }

  const Scope& scope_;
  Job& job_;
  const std::optional<std::uint32_t> missing_key_;
  bool ignores_negations_;
  Purpose purpose_ = Purpose::kChecks;
};

// Returns true if `part` has a `$( )` reference, even an escaped one. A shell script's `$(cat
// file)` is not a reference, because it contains a space.
bool HasReferences(const Value& part, base::Arena& arena) {
  const auto has = [&](const Value& one) { return HasReferences(one, arena); };
  if (part.is_list()) return std::ranges::any_of(part.as_list(), has);
  if (part.is_map()) {
    return std::ranges::any_of(part.as_map(), has, &doc::MapEntry::key) ||
           std::ranges::any_of(part.as_map(), has, &doc::MapEntry::value);
  }
  if (!part.is_string() || !part.as_string().contains("$(")) return false;
  std::string without_variables(part.as_string());
  std::ranges::replace(without_variables, '{', '_');
  const Value text = Value::String(without_variables);
  const auto alone = variables::Template::Compile(text, {}, arena);
  return !alone.error().empty() || !doc::DataEqual(alone.document(), text);
}

}  // namespace

PatternOutcome TranslatePattern(const Value& pattern, const Cases& value, const Scope& scope) {
  const pattern::CompiledTree tree = pattern::CompileTree(pattern, scope.job().arena());
  return PatternTranslator(scope).Match(*tree.root, value);
}

bool MayFailAsError(const Value& pattern, const Cases& value, const Scope& scope) {
  const pattern::CompiledTree tree = pattern::CompileTree(pattern, scope.job().arena());
  for (std::uint32_t key = 0; key < tree.tracked; ++key) {
    const PatternOutcome outcome = PatternTranslator(scope, key).Match(*tree.root, value);
    if (!IsFalse(Simplify(And(outcome.misses_key, outcome.fails)))) return true;
  }
  return false;
}

Expr WhenUnfilled(const Value& part, const Scope& scope) {
  if (!HasVariables(part)) return Bool(false);
  Exprs causes;
  if (part.is_string()) {
    // Treat `{{ @ }}` as present here. The caller knows which field it means, and checks that field
    // itself.
    const Cases present = Always(Text(""));
    return WhenUnusable(scope.FillText(part.as_string(), &present));
  }
  if (part.is_list()) {
    for (const Value& item : part.as_list()) causes.push_back(WhenUnfilled(item, scope));
  } else {
    for (const doc::MapEntry& entry : part.as_map())
      causes.push_back(Or(WhenUnfilled(entry.key, scope), WhenUnfilled(entry.value, scope)));
  }
  return Simplify(Or(causes));
}

Value WithoutReferences(const Value& part, Job& job) {
  if (!HasReferences(part, job.arena())) return part;
  const auto resolved = variables::Template::Compile(part, {}, job.arena());
  if (!resolved.error().empty() || HasVariables(part)) {
    job.Decline("references $( ) are only converted if they resolve, and stand beside no variable",
                "write the value, or a variable, in the place of the reference");
    return part;
  }
  return resolved.document();
}

}  // namespace portcullis::convert

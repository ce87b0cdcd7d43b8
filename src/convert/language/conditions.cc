// Translates the `{key, operator, value}` conditions of classic Kyverno rules into CEL. A Case
// (cases.h) is one thing that an operand can be, such as a string or missing, with the CEL
// condition under which that happens.

#include "convert/language/conditions.h"

#include <algorithm>
#include <tuple>

#include "base/text.h"
#include "convert/language/text_tests.h"
#include "convert/tree/simplify.h"
#include "go/text.h"
#include "json/json.h"
#include "pattern/operators.h"

namespace portcullis::convert {
namespace {

using pattern::Operator;
using policy::kyverno::classic::ConditionReading;

bool IsNumber(const Case& one) { return one.is(Type::kInt) || one.is(Type::kDouble); }

// Parses `text` as a number and returns it as a CEL constant, or null if it is not a number.
Expr NumberIn(const std::string& text) {
  std::int64_t whole = 0;
  double number = 0;
  if (go::ParseInt(text, whole) == go::NumberStatus::kOk) return Int(whole);
  const bool is_number = go::ParseFloat(text, number) == go::NumberStatus::kOk &&
                         text.find_first_of("iInN") == std::string::npos;
  return is_number ? Literal(doc::Value::Double(number)) : nullptr;
}

// One interpretation of a scalar, such as a number or a duration: the condition under which it is
// possible, and the converted value.
struct Reading {
  Expr is_possible = Bool(false);
  Expr value = Null();
};

Reading AsNumber(const Case& one) {
  if (IsNumber(one)) return {Bool(true), one.value};
  if (one.value->op == Op::kString) {
    const Expr number = NumberIn(one.value->text);
    return number != nullptr ? Reading{Bool(true), number} : Reading();
  }
  if (one.shape.is_duration) return {};
  return {Test(one.value, "matches", Text("^[-+]?([0-9]+[.]?[0-9]*|[.][0-9]+)([eE][-+]?[0-9]+)?$")),
          Call("double", {one.value}, Type::kDouble)};
}

// Interprets a scalar as a duration. A number counts as seconds. The string "0" is a duration only
// if `takes_zero` is true.
Reading AsDuration(const Case& one, bool takes_zero = false) {
  if (one.shape.is_duration) return {Bool(true), one.value};
  if (IsNumber(one)) {
    const Expr seconds = one.is(Type::kInt) ? one.value : Call("int", {one.value}, Type::kInt);
    return {Bool(true), Call("duration", {Plus(ToText(seconds), Text("s"))})};
  }
  if (one.shape.is_name && !one.is_constant()) return {};
  return {
      And(IsDurationText(one.value), takes_zero ? Bool(true) : Not(Equal(one.value, Text("0")))),
      Call("duration", {one.value})};
}

Expr IsQuantity(const Case& one) {
  if (!one.is(Type::kString) || one.shape.is_duration) return Bool(false);
  return one.shape.is_quantity ? Bool(true) : IsQuantityText(one.value);
}

Expr CompareNumbers(std::string_view op, const Expr& a, const Expr& b) {
  const bool mixes = op == "==" && a->type != b->type && a->type != Type::kAny;
  return Binary(op, mixes ? Call("dyn", {a}) : a, b);
}

// Returns CEL that compares `a` and `b` as durations if both are durations, and gives `otherwise`
// if not.
Expr ByDuration(std::string_view op, const Case& a, const Case& b, const Expr& otherwise) {
  if (IsNumber(a) && IsNumber(b)) return otherwise;
  // Quantities such as 500m also parse as durations, but keep their order, so they need no extra
  // comparison.
  if ((a.shape.is_quantity || b.shape.is_quantity) && IsTrue(IsQuantity(a)) &&
      IsTrue(IsQuantity(b)))
    return otherwise;
  const Reading x = AsDuration(a);
  const Reading y = AsDuration(b);
  return If(And(x.is_possible, y.is_possible), Binary(op, x.value, y.value), otherwise);
}

// Translates the operator Equals for a key that is a string.
Expr EqualTexts(const Case& key, const Case& value, pattern::Strictness strict) {
  if (IsNumber(value) || key.shape.is_duration || value.shape.is_duration)
    return ByDuration("==", key, value, Bool(false));
  if (!value.is(Type::kString)) return Bool(false);
  Expr matches =
      strict.plain_value ? Equal(key.value, value.value) : MatchesWildcard(key.value, value);
  const Expr are_quantities = And(IsQuantity(key), IsQuantity(value));
  const Expr same_amount = CompareQuantities("==", key.value, value.value);
  // A constant quantity has no wildcards, so no other text matches it.
  if (value.is_constant() && !IsFalse(IsQuantity(value)))
    return ByDuration("==", key, value, And(are_quantities, same_amount));
  if (value.is_constant()) return ByDuration("==", key, value, matches);
  if (!key.is_constant() && (key.shape.is_name || value.shape.is_name)) return matches;
  const Expr by_text = If(are_quantities, same_amount, matches);
  return key.is_constant() ? ByDuration("==", key, value, by_text) : by_text;
}

Expr Equals(const Case& key, const Case& value, pattern::Strictness strict) {
  if (value.state != State::kValue) return Bool(false);
  // Most constants equal only themselves, whatever the type of the other side, so a plain `==` is
  // enough.
  if (value.is_constant() && key.is(Type::kAny)) {
    const std::string& text = value.value->text;
    const pattern::Measures measures = pattern::Measures::Of(text);
    if (!IsNumber(value) &&
        (!value.is(Type::kString) || (!base::HasWildcard(text) && !measures.is_quantity &&
                                      !measures.is_duration && NumberIn(text) == nullptr)))
      return Equal(key.value, value.value);
  }
  return Where(ByType(key, {Type::kString, Type::kInt}), [&](const Case& k) {
    if (!k.is(Type::kString) && !IsNumber(k)) {
      const bool may_be_same = k.is(Type::kAny) ? !value.is(Type::kString) && !value.is(Type::kInt)
                                                : value.is(Type::kAny) || value.is(k.shape.type);
      return may_be_same ? Equal(k.value, value.value) : Bool(false);
    }
    return Where(ByType(value, {Type::kString, Type::kInt}), [&](const Case& v) {
      if (k.is(Type::kString)) return EqualTexts(k, v, strict);
      if (!v.is(Type::kString) && !IsNumber(v)) return Bool(false);
      const Reading number = AsNumber(v);
      return And(number.is_possible, CompareNumbers("==", k.value, number.value));
    });
  });
}

// Translates `<`, `>` and the like. The operands are compared as the first of these that fits both:
// durations, quantities, numbers, versions.
Expr Ordered(std::string_view op, const Case& key, const Case& value, bool only_durations) {
  const auto is_usable = [](const Case& one) { return IsNumber(one) || one.is(Type::kString); };
  if (!is_usable(key) || !is_usable(value)) return Bool(false);
  if (only_durations) {
    const Reading a = AsDuration(key, true);
    const Reading b = AsDuration(value, true);
    return And({a.is_possible, b.is_possible, Binary(op, a.value, b.value)});
  }
  const auto is_version = [](const Case& one) {
    if (!one.is(Type::kString) || one.shape.is_duration || one.shape.is_quantity)
      return Bool(false);
    if (one.is_constant() && std::ranges::count(one.value->text, '.') < 2) return Bool(false);
    return Call("isSemver", {one.value}, Type::kBool);
  };
  const Expr order =
      Method(Call("semver", {key.value}), "compareTo", {Call("semver", {value.value})}, Type::kInt);
  const Reading a = AsNumber(key);
  const Reading b = AsNumber(value);
  Expr out = Or(And({is_version(key), is_version(value), Binary(op, order, Int(0))}),
                And({a.is_possible, b.is_possible, CompareNumbers(op, a.value, b.value)}));
  if (key.is(Type::kString) && value.is(Type::kString)) {
    // Two strings need no comparison as numbers, because every number also parses as a quantity.
    out = Or(
        And({is_version(key), is_version(value), Binary(op, order, Int(0))}),
        And({IsQuantity(key), IsQuantity(value), CompareQuantities(op, key.value, value.value)}));
  }
  return ByDuration(op, key, value, out);
}

// Returns CEL that is true if the request's side of a comparison is a text that cannot be compared
// with the constant duration or size on the other side.
Expr EscapesLimit(const ConditionReading& reading, const Case& key, const Case& value,
                  bool only_durations) {
  if (reading.limited == ConditionReading::Side::kNone) return Bool(false);
  const auto [text, limit] =
      reading.limited == ConditionReading::Side::kKey ? std::tie(key, value) : std::tie(value, key);
  if (!text.is(Type::kString) || text.shape.is_duration) return Bool(false);
  Exprs empty_texts;
  for (const std::string& one : reading.empty_texts) empty_texts.push_back(Text(one));
  const Expr are_durations = And(AsDuration(limit, true).is_possible, IsDurationText(text.value));
  const Expr are_sizes = only_durations ? Bool(false) : And(IsQuantity(limit), IsQuantity(text));
  return Not(Or({are_durations, are_sizes, In(text.value, List(empty_texts))}));
}

// Returns CEL for the items of a list that was parsed from JSON or YAML, each as a string. Parsed
// numbers are doubles, which `string` would print as 1e+06.
Expr ParsedTexts(const Expr& list) {
  const Expr item = NewLocal("v");
  return Loop("map", list, item,
              If(HasType(item, Type::kDouble), Call("json.marshal", {item}), ToText(item)));
}

// Returns a list of strings if `list` has parsed items of any type, and otherwise `list` itself.
Case WithParsedTexts(const Case& list) {
  const auto parses = [](const Expr& e) {
    return Is(e, Op::kCall, "json.unmarshal") || Is(e, Op::kCall, "yaml.parse");
  };
  if (!list.is(Type::kList) || !ItemOf(list).is(Type::kAny) || !Contains(list.value, parses))
    return list;
  return Always(ParsedTexts(list.value), Shape::OfList(Shape::Of(Type::kString)))[0];
}

// Returns CEL for the items of the JSON list of scalars in `text`. Any other text gives
// `otherwise`.
Expr JsonMembers(const Expr& text, const Expr& otherwise) {
  constexpr std::string_view kList =
      R"re(^\s*\[(\s*("([^"\\]|\\.)*"|-?[0-9][-+.0-9eE]*|true|false)\s*,?)*\s*\]\s*$)re";
  return If(Test(text, "matches", Text(kList)), ParsedTexts(Call("json.unmarshal", {text})),
            otherwise);
}

// Translates the set operators of conditions, such as In, AnyIn and AllNotIn.
class Membership {
 public:
  Membership(Operator op, pattern::Strictness strict, Job& job)
      : op_(op), strict_(strict), job_(job) {}

  Expr Translate(const Case& key, const Case& value) const {
    if (key.is(Type::kMap) || value.state != State::kValue) return Bool(false);
    const auto is_nested = [](const Case& side) {
      const Type item = side.shape.Item().type;
      return side.is(Type::kList) && !side.is_constant() &&
             (item == Type::kList || item == Type::kMap);
    };
    if (is_nested(key) || is_nested(value))
      job_.Decline("a set operator on a list of lists or maps is not converted",
                   "flatten the list");
    return Where(ByType(value, {Type::kString}), [&](Case members) {
      // A value of unknown type that is not a string is assumed to be a list.
      if (members.is(Type::kAny) && !members.shape.is_json) members.shape.type = Type::kList;
      if (!IsDeprecated()) members = WithParsedTexts(members);
      // AsSet has already split off lists and maps, so schemaless JSON is a scalar here.
      if (key.is_any_json()) return OfScalar(key, members);
      // When compared with a list, a single key behaves like a list with one item.
      if (key.is(Type::kAny) && !key.shape.is_scalar && members.is(Type::kList) && !IsDeprecated())
        return OfList(WithParsedTexts(Always(AsList(key), Shape::Of(Type::kList))[0]), members);
      if (key.shape.is_scalar) return OfScalar(key, members);
      return Where(ByType(key, {Type::kList}), [&](const Case& one) {
        return one.is(Type::kList) ? OfList(one, members) : OfScalar(one, members);
      });
    });
  }

 private:
  using Finder = std::function<Expr(const Case& key)>;

  bool IsDeprecated() const { return op_ == Operator::kIn || op_ == Operator::kNotIn; }
  bool IsNegated() const { return pattern::IsNegated(op_); }

  // Returns true if wildcards in `item` take effect. `item` is `owner` itself, or an item of that
  // list, and its side is not plain in `strict_`. Under AnyIn, the verb "*" counts as being in
  // ["delete"].
  bool IsPattern(const Case& item, const Case& owner) const {
    const auto has_wildcard = [](const Expr& e) {
      return e->op == Op::kString && base::HasWildcard(e->text);
    };
    if (item.is_constant() || item.shape.is_plain || IsNumber(item) || item.is(Type::kBool) ||
        job_.has_context || Contains(owner.value, has_wildcard))
      return true;
    job_.Differs(job_.takes_values_literally ? difference::kLiteralValues
                                             : difference::kWildcardValues);
    return !job_.takes_values_literally;
  }

  // Returns CEL that is true if an item of `list` matches `key`. Wildcards take effect in both.
  Expr HasAlike(const Case& list, const Case& key) const {
    const Expr text = TextOf(key);
    if (!list.is_constant()) {
      const Case item = ItemOf(list);
      const Expr same = Equal(TextOf(item), text);
      const Expr fits_item =
          !strict_.plain_value && IsPattern(item, list) ? MatchesWildcard(text, item) : same;
      const Expr fits_key =
          !strict_.plain_key && IsPattern(key, key) ? MatchesWildcard(TextOf(item), key) : same;
      return Loop("exists", list.value, item.value, Or(fits_item, fits_key));
    }
    std::vector<std::string> texts;
    Exprs constants;
    for (const doc::Value& item : ConstantOf(list.value, job_.arena())->as_list()) {
      texts.push_back(item.is_string() ? std::string(item.as_string()) : pattern::PrintValue(item));
      constants.push_back(Text(texts.back()));
    }
    if (key.is(Type::kInt) && std::ranges::all_of(list.value->args, [](const Expr& item) {
          return item->op == Op::kInt;
        }))
      return In(key.value, list.value);
    if (strict_.plain_key || key.shape.is_plain || IsNumber(key) || key.is(Type::kBool) ||
        !IsPattern(key, key))
      return MatchesAnyWildcard(text, texts);
    std::erase_if(texts, [](const std::string& one) { return !base::HasWildcard(one); });
    return Or(MatchesAnyWildcard(text, texts),
              Exists(List(constants), "v", [&](const Expr& v) { return MatchesWildcard(v, key); }));
  }

  // Returns a membership test for a string `value`, which stands for a range, a JSON list, or
  // itself. Returns null if the string stands for no set.
  Finder MembersOfText(const Case& value, bool is_exact) const {
    const auto among = [this, is_exact](const Case& list) -> Finder {
      return [this, is_exact, list](const Case& key) {
        return is_exact ? In(TextOf(key), list.value) : HasAlike(list, key);
      };
    };
    const Expr itself = IsDeprecated() ? List({}) : List({value.value});
    if (!value.is_constant()) {
      Shape shape = Shape::OfList(value.shape);
      if (value.shape.is_plain) return IsDeprecated() ? nullptr : among(Always(itself, shape)[0]);
      return among(Always(JsonMembers(value.value, itself), shape)[0]);
    }
    const std::string text = value.value->text;
    if (!IsDeprecated() && pattern::Term::Of(text).relation == pattern::Relation::kInside)
      return [text](const Case& key) { return FitsTerm(key, text); };
    const auto parsed = json::Parse(job_.arena().CopyString(text), job_.arena());
    if (!parsed.ok() || (!parsed->is_list() && !parsed->is_map()))
      return IsDeprecated() ? nullptr : among(Always(itself)[0]);
    if (!pattern::IsListOfScalars(*parsed)) return nullptr;
    Exprs texts;
    for (const doc::Value& item : parsed->as_list())
      texts.push_back(Text(pattern::PrintValue(item)));
    return among(Always(List(texts))[0]);
  }

  Expr OfScalar(const Case& key, const Case& value) const {
    const auto signed_as_asked = [&](const Expr& found) {
      return IsNegated() ? Not(found) : found;
    };
    if (value.is(Type::kList)) return signed_as_asked(HasAlike(value, key));
    if (!value.is(Type::kString)) return Bool(false);
    const Expr matches =
        strict_.plain_value ? Equal(TextOf(key), value.value) : MatchesWildcard(TextOf(key), value);
    const Finder has = MembersOfText(value, true);
    if (!has) return And(matches, Bool(!IsNegated()));
    return signed_as_asked(Or(matches, has(key)));
  }

  Expr OfList(const Case& keys, const Case& value) const {
    const Case key = ItemOf(keys);
    Finder has;
    if (value.is(Type::kString)) {
      has = MembersOfText(value, IsDeprecated());
    } else if (value.is(Type::kList)) {
      has = [&](const Case& one) {
        return IsDeprecated() ? In(one.value, value.value) : HasAlike(value, one);
      };
    } else if (!value.is(Type::kMap) && (op_ == Operator::kAnyIn || op_ == Operator::kAnyNotIn)) {
      has = [&](const Case& one) {
        return HasAlike(Always(List({value.value}), Shape::OfList(value.shape))[0], one);
      };
    }
    if (IsDeprecated()) {
      if (key.is(Type::kAny) && !keys.is_constant()) {
        const Case texts = Always(keys.value, Shape::OfList(Shape::Of(Type::kString)))[0];
        return And(Loop("all", keys.value, key.value, HasType(key.value, Type::kString)),
                   OfList(texts, value));
      }
      if (!key.is(Type::kString) || !value.is(Type::kList) || value.shape.Item().is_json)
        job_.Decline("In and NotIn are only converted for two lists of strings",
                     "use AllIn or AnyNotIn instead");
      if (value.is_constant() && value.shape.Item().type != Type::kString &&
          value.is(Type::kList) && !value.value->args.empty())
        return Bool(false);
    }
    if (!has) return Bool(false);
    const bool asks_all =
        op_ == Operator::kAllIn || op_ == Operator::kAllNotIn || op_ == Operator::kIn;
    const auto test = [&](const Case& one) { return IsNegated() ? Not(has(one)) : has(one); };
    // Constant keys with wildcards give shorter CEL if each is translated separately, so only other
    // keys use a loop.
    if (!keys.is_constant() ||
        (keys.value->args.size() > 1 && key.is(Type::kString) && key.shape.is_plain))
      return Loop(asks_all ? "all" : "exists", keys.value, key.value, test(key));
    Exprs each;
    for (const Expr& item : keys.value->args)
      each.push_back(test(Always(item->op == Op::kNull ? Text("<nil>") : item)[0]));
    return asks_all ? And(each) : Or(each);
  }

  Operator op_;
  pattern::Strictness strict_;
  Job& job_;
};

// Returns CEL that is true if the condition `key op value` holds.
Expr Holds(Operator op, const Case& key, const Case& value, const ConditionReading& reading,
           Job& job) {
  if (key.state != State::kValue || op == Operator::kNever) return Bool(false);
  if (key.is_constant() && (value.is_constant() || value.state == State::kNull)) {
    const doc::Value other =
        value.is_constant() ? *ConstantOf(value.value, job.arena()) : doc::Value();
    return Bool(reading.Holds(op, *ConstantOf(key.value, job.arena()), other, job.arena()));
  }
  if (key.is(Type::kBool) && value.is_constant()) {
    return If(Equal(key.value, Bool(true)), Holds(op, Always(Bool(true))[0], value, reading, job),
              Holds(op, Always(Bool(false))[0], value, reading, job));
  }
  const auto is_any_text = [](const Case& one) {
    return (one.is(Type::kString) || one.is(Type::kAny)) && !one.is_constant() &&
           !one.shape.is_name && !one.shape.is_quantity && !one.shape.is_duration;
  };
  const bool equates = op == Operator::kEquals || op == Operator::kNotEquals;
  if (op < Operator::kGreaterThan && is_any_text(value) && (!equates || is_any_text(key)))
    job.Differs(difference::kComputedTexts);
  if (op == Operator::kEquals) return Equals(key, value, reading.strict);
  if (op == Operator::kNotEquals) return Not(Equals(key, value, reading.strict));
  if (pattern::IsSetOperator(op)) {
    const bool is_empty = value.state == State::kNull
                              ? reading.null_is_empty
                              : reading.strict.unreadable_is_empty && value.is(Type::kMap);
    return Membership(op, reading.strict, job)
        .Translate(key, is_empty ? Always(List({}))[0] : value);
  }
  constexpr std::string_view kOrders[] = {">", ">=", "<", "<="};
  const auto number =
      static_cast<std::size_t>(op) - static_cast<std::size_t>(Operator::kGreaterThan);
  return Where(ByType(key, {Type::kString, Type::kInt, Type::kDouble}), [&](const Case& k) {
    return Where(ByType(value, {Type::kString, Type::kInt, Type::kDouble}), [&](const Case& v) {
      const bool only_durations = pattern::OrdersOnlyDurations(op);
      return Or(EscapesLimit(reading, k, v, only_durations),
                Ordered(kOrders[number % 4], k, v, only_durations));
    });
  });
}

// Prepares schemaless JSON for a set operator by splitting it into the cases list, map and scalar.
// A list item that is a list, a map or null gives an error, because CEL cannot print it as Go does.
Cases AsSet(const Cases& operand, Job& job) {
  const auto checked = [&](const Case& one) {
    const Case item = ItemOf(one);
    if (!one.is(Type::kList) || !item.is_any_json()) return Always(one.value, one.shape);
    job.Differs(difference::kNestedItems);
    const Expr is_nested = Or({Equal(item.value, Null()), HasType(item.value, Type::kList),
                               HasType(item.value, Type::kMap)});
    return Choose(Loop("exists", one.value, item.value, is_nested), Always(State::kError),
                  Always(one.value, one.shape));
  };
  return Each(operand, [&](const Case& one) {
    if (one.state != State::kValue) return Always(one.state);
    return one.is_any_json() ? Each(ByType(one, {Type::kList, Type::kMap}), checked) : checked(one);
  });
}

// Returns `first || second`, where `second` is evaluated only if `first` is false.
Verdict Either(const Verdict& first, const Verdict& second) {
  return {Simplify(Or(first.holds, And(Not(first.error), second.holds))),
          Simplify(Or(first.error, And(Not(first.holds), second.error)))};
}

Verdict OfConditionList(std::span<const doc::Value> list, const std::string& name, bool is_any,
                        const Scope& scope) {
  Verdict out{Bool(!is_any), Bool(false)};
  for (std::size_t i = 0; i < list.size(); ++i) {
    const Job::Place place(scope.job(), Indexed(name, i));
    const Verdict next = TranslateCondition(list[i], scope);
    out = is_any ? Either(out, next) : Both(out, next);
  }
  return out;
}

Verdict OfBlock(const doc::Value& block, const std::string& name, const Scope& scope) {
  const Job::Place place(scope.job(), name);
  Verdict all = OfConditionList(doc::Items(block, "all"), "all", false, scope);
  if (doc::Member(block, "any") == nullptr) return all;
  // Both `any` and `all` are always evaluated, so an error in either counts.
  const Verdict any = OfConditionList(doc::Items(block, "any"), "any", true, scope);
  return {And(any.holds, all.holds), Or(any.error, all.error)};
}

}  // namespace

Verdict Both(const Verdict& first, const Verdict& second) {
  return {Simplify(And(first.holds, second.holds)),
          Simplify(Or(first.error, And(first.holds, second.error)))};
}

Verdict TranslateCondition(const doc::Value& condition, const Scope& scope) {
  const Job::Quote quote(scope.job(), condition.StringAt("key", condition.StringAt("value")));
  const std::optional<Operator> op = pattern::ParseOperator(condition.StringAt("operator"));
  if (!op) {
    scope.job().Decline("the operator is computed or unknown", "write the name of an operator");
    return {};
  }
  const auto side = [&](std::string_view name) {
    const doc::Value* written = condition.Find(name);
    const Cases filled = written == nullptr ? Always(State::kNull) : scope.Fill(*written);
    const bool is_set = pattern::IsSetOperator(*op);
    return is_set ? AsSet(filled, scope.job()) : filled;
  };
  const Cases key = side("key");
  const Cases value = side("value");
  if (scope.job().refusal()) return {};
  const ConditionReading reading = scope.reader().Read(condition);
  return {Where(key,
                [&](const Case& k) {
                  return Where(
                      value, [&](const Case& v) { return Holds(*op, k, v, reading, scope.job()); });
                }),
          Simplify(Or(WhenUnusable(key), WhenUnusable(value)))};
}

Verdict TranslateConditions(const doc::Value& owner, const std::string& name, const Scope& scope) {
  const doc::Value* conditions = doc::Member(owner, name);
  if (conditions == nullptr) return {};
  if (conditions->is_map()) return OfBlock(*conditions, name, scope);
  if (!conditions->is_list()) {
    scope.job().Decline("the conditions are computed");
    return {};
  }
  const auto list = conditions->as_list();
  if (std::ranges::none_of(list, [](const doc::Value& item) {
        return item.Find("any") != nullptr || item.Find("all") != nullptr;
      }))
    return OfConditionList(list, name, false, scope);
  Verdict out;
  for (std::size_t i = 0; i < list.size(); ++i)
    out = Both(out, OfBlock(list[i], Indexed(name, i), scope));
  return out;
}

}  // namespace portcullis::convert

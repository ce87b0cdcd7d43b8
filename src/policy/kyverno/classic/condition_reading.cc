#include "policy/kyverno/classic/condition_reading.h"

#include <algorithm>
#include <optional>

#include "base/text.h"
#include "doc/accessors.h"
#include "pattern/scalar.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;
using pattern::Operator;

// Returns true for a constant duration, or a constant quantity with a unit. A bare number is
// neither, because a text such as `50%` may rightly stand beside one.
bool IsDurationOrSize(Operator op, const Value& written) {
  if (pattern::OrdersOnlyDurations(op)) return pattern::AreOrdered(op, written, written);
  if (!written.is_string()) return false;
  const pattern::Measures measures = pattern::Measures::Of(written.as_string());
  return (measures.is_duration || measures.is_quantity) &&
         !base::IsDigit(written.as_string().back());
}

// Returns true if the wildcards in a condition's value are the request's own text. If both sides
// come from the request, they still work, as when a wildcard certificate covers a host. But the
// wildcards of the new object never match the old object or the user.
bool IsPlainValue(const Origin& key, const Origin& value) {
  if (!value.request || value.written_wildcard || value.lookup) return false;
  return !key.request || (value.new_object && !key.new_object);
}

}  // namespace

bool ConditionReading::Holds(Operator op, const Value& key, const Value& value,
                             base::Arena& arena) const {
  if (value.is_null())
    return pattern::Compare(op, key, null_is_empty ? Value::List({}) : value, arena);
  if (pattern::Compare(op, key, value, arena, strict)) return true;
  if (limited == Side::kNone) return false;
  const Value& text = limited == Side::kKey ? key : value;
  return text.is_string() && !std::ranges::contains(empty_texts, text.as_string()) &&
         !pattern::AreOrdered(op, key, value);
}

std::string_view ConditionReading::Advice(bool holds, Operator op, const Value& key,
                                          const Value& value, base::Arena& arena) const {
  // A stricter reading can only make a positive match false, and any other condition true.
  const bool is_stricter = holds == (pattern::IsNegated(op) || pattern::IsOrder(op));
  if (!is_strict() || !is_stricter || holds == pattern::Compare(op, key, value, arena)) return {};
  if (limited != Side::kNone) {
    const Value& limit = limited == Side::kKey ? value : key;
    return arena.Join({"a value in the request cannot be compared with ",
                       limit.is_string() ? limit.as_string() : "a duration",
                       ": write it with a unit that Kubernetes knows, such as h or Gi"});
  }
  const pattern::Strictness only_plain{.plain_key = strict.plain_key,
                                       .plain_value = strict.plain_value};
  if (holds == pattern::Compare(op, key, value, arena, only_plain))
    return "a * or ? in the request is no wildcard here: write the value out";
  return "the list in the rule's ConfigMap is missing or unreadable, so nothing is on it: write it "
         "as a JSON list";
}

ConditionReader ConditionReader::OfRule(const model::Rule& rule) {
  if (rule.type != model::RuleType::kValidate && rule.type != model::RuleType::kVerifyImages)
    return {};
  return {Effect::kAccuses, ValueOrigins().WithContext(rule.written)};
}

ConditionReader ConditionReader::OfException() {
  return {Effect::kExcuses, ValueOrigins::OfUnknownRule()};
}

ConditionReader ConditionReader::InLoop(const Value& loop) const {
  return effect_ == Effect::kSelects ? *this : ConditionReader(effect_, origins_.InLoop(loop));
}

ConditionReading ConditionReader::Read(const Value& condition) const {
  const std::optional<Operator> op = pattern::ParseOperator(condition.StringAt("operator"));
  if (effect_ == Effect::kSelects || !op || *op == Operator::kNever) return {};
  if (pattern::IsOrder(*op))
    return effect_ == Effect::kAccuses ? ReadOrder(*op, condition) : ConditionReading();
  // Where a match speaks against the request, a `*` must go on matching: a Role with the verb `*`
  // does allow `delete`.
  const bool match_excuses = pattern::IsNegated(*op) == (effect_ == Effect::kAccuses);
  return match_excuses ? ReadMatch(*op, condition) : ConditionReading();
}

ConditionReading ConditionReader::ReadMatch(Operator op, const Value& condition) const {
  const Origin key = origins_.Of(doc::FieldAt(condition, "key"));
  const Origin value = origins_.Of(doc::FieldAt(condition, "value"));
  const bool is_set = pattern::IsSetOperator(op);
  const bool is_stored_list = is_set && pattern::IsNegated(op) && value.config_map;
  ConditionReading out;
  out.strict = {.plain_key = is_set && key.request && !key.written_wildcard,
                .plain_value = IsPlainValue(key, value),
                .unreadable_is_empty = is_stored_list};
  out.null_is_empty = is_stored_list && !value.has_default;
  return out;
}

ConditionReading ConditionReader::ReadOrder(Operator op, const Value& condition) const {
  const Value key = doc::FieldAt(condition, "key");
  const Value value = doc::FieldAt(condition, "value");
  const bool limits_key = IsDurationOrSize(op, value);
  if (!limits_key && !IsDurationOrSize(op, key)) return {};
  const Origin origin = origins_.Of(limits_key ? key : value);
  if (!origin.request || origin.lookup) return {};
  ConditionReading out;
  out.limited = limits_key ? ConditionReading::Side::kKey : ConditionReading::Side::kValue;
  out.empty_texts = {"", "0"};
  if (!std::ranges::contains(out.empty_texts, origin.default_text))
    out.empty_texts.push_back(origin.default_text);
  return out;
}

std::vector<Value> EachCondition(const Value& conditions) {
  if (conditions.is_map() && conditions.Find("operator") != nullptr) return {conditions};
  std::vector<Value> out;
  for (const Value& list :
       {conditions, doc::FieldAt(conditions, "any"), doc::FieldAt(conditions, "all")}) {
    if (!list.is_list()) continue;
    for (const Value& item : list.as_list()) out.append_range(EachCondition(item));
  }
  return out;
}

}  // namespace portcullis::policy::kyverno::classic

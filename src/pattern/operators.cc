#include "pattern/operators.h"

#include <algorithm>
#include <optional>

#include "base/hash.h"
#include "base/strings.h"
#include "base/temporary_memory.h"
#include "base/work_meter.h"
#include "doc/expansion.h"
#include "go/semver.h"
#include "go/text.h"
#include "go/time.h"
#include "json/json.h"
#include "pattern/scalar.h"

namespace portcullis::pattern {
namespace {

using doc::Value;

struct OperatorName {
  std::string_view name;
  Operator op;
};

constexpr OperatorName kOperatorNames[] = {
    {"Equals", Operator::kEquals},
    {"Equal", Operator::kEquals},
    {"NotEquals", Operator::kNotEquals},
    {"NotEqual", Operator::kNotEquals},
    {"In", Operator::kIn},
    {"AnyIn", Operator::kAnyIn},
    {"AllIn", Operator::kAllIn},
    {"NotIn", Operator::kNotIn},
    {"AnyNotIn", Operator::kAnyNotIn},
    {"AllNotIn", Operator::kAllNotIn},
    {"GreaterThan", Operator::kGreaterThan},
    {"GreaterThanOrEquals", Operator::kGreaterThanOrEquals},
    {"LessThan", Operator::kLessThan},
    {"LessThanOrEquals", Operator::kLessThanOrEquals},
    {"DurationGreaterThan", Operator::kDurationGreaterThan},
    {"DurationGreaterThanOrEquals", Operator::kDurationGreaterThanOrEquals},
    {"DurationLessThan", Operator::kDurationLessThan},
    {"DurationLessThanOrEquals", Operator::kDurationLessThanOrEquals},
};

// ---- order ----------------------------------------------------------------------------------

bool HoldsOrder(Operator op, int order) {
  switch (op) {
    case Operator::kGreaterThan:
    case Operator::kDurationGreaterThan:
      return order > 0;
    case Operator::kGreaterThanOrEquals:
    case Operator::kDurationGreaterThanOrEquals:
      return order >= 0;
    case Operator::kLessThan:
    case Operator::kDurationLessThan:
      return order < 0;
    case Operator::kLessThanOrEquals:
    case Operator::kDurationLessThanOrEquals:
      return order <= 0;
    default:
      return false;
  }
}

using Nanoseconds = base::Int128;  // a number of seconds may be any int64

template <typename T>
int Order(const T& a, const T& b) {
  return a < b ? -1 : (b < a ? 1 : 0);
}

// A duration's text, or a number of seconds without its fraction.
std::optional<Nanoseconds> DurationOf(const Value& value) {
  std::int64_t nanoseconds = 0;
  if (value.is_string()) {
    if (!go::ParseGoDuration(value.as_string(), nanoseconds)) return std::nullopt;
    return nanoseconds;
  }
  constexpr Nanoseconds kSecond = 1'000'000'000;
  constexpr double kHuge = 9e18;
  if (value.is_int()) return value.as_int() * kSecond;
  if (value.tag() != doc::Tag::kDouble) return std::nullopt;
  return static_cast<std::int64_t>(std::clamp(value.as_double(), -kHuge, kHuge)) * kSecond;
}

// The order of two sides of which at least one is written as a duration. "0" is written as none.
std::optional<int> OrderOfDurations(const Value& key, const Value& value) {
  if (!key.is_string() && !value.is_string()) return std::nullopt;
  for (const Value* side : {&key, &value}) {
    if (side->is_string() && side->as_string() == "0") return std::nullopt;
  }
  const std::optional<Nanoseconds> a = DurationOf(key);
  const std::optional<Nanoseconds> b = a ? DurationOf(value) : std::nullopt;
  if (!b) return std::nullopt;
  return Order(*a, *b);
}

std::optional<int> OrderOfQuantities(const Value& key, const Value& value) {
  if (!key.is_string() || !value.is_string()) return std::nullopt;
  const Measures a = Measures::Of(key.as_string());
  const Measures b = Measures::Of(value.as_string());
  if (!a.is_quantity || !b.is_quantity) return std::nullopt;
  return a.quantity.Compare(b.quantity);
}

// A number, or a text that Go reads as one. All digits of integers count.
std::optional<Value> NumberOf(const Value& value) {
  if (value.is_number()) return value;
  if (!value.is_string()) return std::nullopt;
  std::int64_t whole = 0;
  if (go::ParseInt(value.as_string(), whole) == go::NumberStatus::kOk) return Value::Int(whole);
  double number = 0;
  if (go::ParseFloat(value.as_string(), number) != go::NumberStatus::kOk || number != number) {
    return std::nullopt;
  }
  return Value::Double(number);
}

// Durations, then quantities, then numbers, then versions: the first that the key can be decides.
std::optional<int> OrderOf(Operator op, const Value& key, const Value& value) {
  if (OrdersOnlyDurations(op)) {
    const std::optional<Nanoseconds> a = DurationOf(key);
    const std::optional<Nanoseconds> b = DurationOf(value);
    return a && b ? std::optional(Order(*a, *b)) : std::nullopt;
  }
  if (!key.is_number() && !key.is_string()) return std::nullopt;
  if (const auto order = OrderOfDurations(key, value)) return order;
  if (const auto order = OrderOfQuantities(key, value)) return order;
  if (const auto number = NumberOf(key)) {
    const auto other = NumberOf(value);
    return other ? std::optional(doc::CompareNumbers(*number, *other)) : std::nullopt;
  }
  if (!value.is_string()) return std::nullopt;
  const auto version = go::ParseSemver(key.as_string());
  const auto other = go::ParseSemver(value.as_string());
  return version.ok() && other.ok() ? std::optional(version->Compare(*other)) : std::nullopt;
}

// ---- equality -------------------------------------------------------------------------------

bool FitsValue(std::string_view value, std::string_view key, Strictness strict) {
  return strict.plain_value ? value == key : MatchWildcard(value, key);
}

bool EqualTexts(const Value& key, const Value& value, Strictness strict) {
  if (const auto order = OrderOfDurations(key, value)) return *order == 0;
  if (const auto order = OrderOfQuantities(key, value)) return *order == 0;
  return value.is_string() && FitsValue(value.as_string(), key.as_string(), strict);
}

// `key` is not null.
bool IsEqual(const Value& key, const Value& value, Strictness strict) {
  if (key.is_string()) return EqualTexts(key, value, strict);
  if (key.is_number()) {
    const auto other = NumberOf(value);
    return other && doc::CompareNumbers(key, *other) == 0;
  }
  return key.tag() == value.tag() && doc::DataEqual(key, value);
}

// ---- sets -----------------------------------------------------------------------------------

// The text by which members of sets are compared: Go's print form.
std::string_view TextOf(const Value& value, base::Arena& arena) {
  if (value.is_string()) return value.as_string();
  constexpr std::size_t kCopies = 4;  // that printing makes
  if (arena.has_refused() ||
      !arena.MayExpand(kCopies * doc::Weight(value, base::Arena::kLargestExpansion)))
    return {};
  const std::string text = PrintValue(value);
  base::CountWork(text.size());
  return arena.CopyString(text);
}

// Counts the work of reading `text` once. False: the evaluation is interrupted.
bool MayRead(std::string_view text) {
  return base::CountWork(1 + text.size() / base::kBytesPerUnit);
}

base::Result<Value> ParseMembers(const Value& text, base::Arena& arena) {
  if (!doc::MayParse(text.as_string(), arena)) return Value();
  return json::Parse(text.as_string(), arena);
}

constexpr Strictness kNoWildcards{.plain_key = true, .plain_value = true};

using Texts = std::span<const std::string_view>;

std::span<std::string_view> TextsOf(const Value& list, base::Arena& arena) {
  auto* texts = arena.AllocateArray<std::string_view>(list.size());
  std::size_t n = 0;
  for (const Value& item : list.as_list())
    texts[n++] = base::CountWork(1) ? TextOf(item, arena) : std::string_view();
  return {texts, n};
}

bool AllStrings(const Value& list) {
  return list.is_list() && std::all_of(list.as_list().begin(), list.as_list().end(),
                                       [](const Value& item) { return item.is_string(); });
}

bool IsNumberOrBool(const Value& value) { return value.is_number() || value.is_bool(); }

// What the value of a condition says about members.
struct Members {
  enum class Kind : std::uint8_t {
    kNone,   // nothing that has members: no operator holds
    kTexts,  // `texts`
    kRange,  // `range`
  };
  Kind kind = Kind::kNone;
  Strictness strict;
  Texts texts;  // those with wildcards first, the others in order
  std::size_t wild = 0;
  Term range;

  bool Has(const Value& key, std::string_view text) const {
    if (!MayRead(text)) return false;
    if (kind == Kind::kRange) {
      Subject subject(key);
      return range.Fits(subject);
    }
    // A key with wildcards is compared with each text, one without with the wild ones.
    const bool is_wild = !strict.plain_key && HasWildcard(text);
    const Texts compared = is_wild ? texts : texts.first(wild);
    const auto ends_search = [&](std::string_view other) {
      return (is_wild && MatchWildcard(text, other)) ||
             (!strict.plain_value && MatchWildcard(other, text)) || !base::CountWork(1);
    };
    return std::ranges::any_of(compared, ends_search) ||
           (!is_wild && std::binary_search(texts.begin() + static_cast<std::ptrdiff_t>(wild),
                                           texts.end(), text));
  }
};

Members ListMembers(const Value& list, Strictness strict, base::Arena& arena) {
  Members out;
  out.kind = Members::Kind::kTexts;
  out.strict = strict;
  const std::span<std::string_view> texts = TextsOf(list, arena);
  const auto plain = strict.plain_value
                         ? texts.begin()
                         : std::partition(texts.begin(), texts.end(), [](std::string_view text) {
                             return MayRead(text) && HasWildcard(text);
                           });
  std::sort(plain, texts.end(), [](std::string_view a, std::string_view b) {
    return MayRead(a.substr(0, b.size())) && a < b;
  });
  out.texts = texts;
  out.wild = static_cast<std::size_t>(plain - texts.begin());
  return out;
}

Members OnlyMember(const Value& value, Strictness strict, base::Arena& arena) {
  return ListMembers(doc::MakeList(arena, {&value, 1}), strict, arena);
}

// A text that is a JSON document must be a list of scalars; any other text stands for itself, and
// so does a number or the like.
Members TextMembers(const Value& value, Strictness strict, base::Arena& arena) {
  const auto parsed = ParseMembers(value, arena);
  if (!parsed.ok() || !(parsed->is_list() || parsed->is_map()))
    return OnlyMember(value, strict, arena);
  return IsListOfScalars(*parsed) ? ListMembers(*parsed, strict, arena) : Members();
}

bool RangeMembers(const Value& value, Members& out) {
  const Term term = Term::Of(value.as_string());
  if (term.relation != Relation::kInside) return false;
  out.kind = Members::Kind::kRange;
  out.range = term;
  return true;
}

bool ScalarIn(Operator op, const Value& key, const Value& value, base::Arena& arena,
              Strictness strict) {
  const bool negated = IsNegated(op);
  const bool deprecated = op == Operator::kIn || op == Operator::kNotIn;
  const std::string_view text = TextOf(key, arena);
  Members members;
  if (value.is_list()) {
    members = ListMembers(value, strict, arena);
  } else if (!value.is_string()) {
    if (strict.unreadable_is_empty && IsNumberOrBool(value))
      members = OnlyMember(value, strict, arena);
  } else if (FitsValue(value.as_string(), text, strict)) {
    return !negated;
  } else if (deprecated) {
    // No range, and no text that stands for itself.
    const auto parsed = ParseMembers(value, arena);
    if (parsed.ok() && IsListOfScalars(*parsed))
      members = ListMembers(*parsed, kNoWildcards, arena);
  } else if (!RangeMembers(value, members)) {
    members = TextMembers(value, kNoWildcards, arena);
  }
  if (members.kind == Members::Kind::kNone && !strict.unreadable_is_empty) return false;
  return members.Has(key, text) != negated;
}

// In and NotIn of a list: sets of strings, without wildcards.
bool ListInSet(Operator op, const Value& key, const Value& value, base::Arena& arena,
               Strictness strict) {
  if (!AllStrings(key)) return false;
  Value set = value;
  if (value.is_string()) {
    if (key.size() == 1 && key.as_list()[0].as_string() == value.as_string()) {
      return op == Operator::kIn;
    }
    const auto parsed = ParseMembers(value, arena);
    set = parsed.ok() ? *parsed : Value();
  }
  if (!(value.is_string() ? IsListOfScalars(set) : AllStrings(set))) {
    if (!strict.unreadable_is_empty) return false;
    set = Value::List({});
  }
  const Members members = ListMembers(set, kNoWildcards, arena);
  const bool all = std::all_of(key.as_list().begin(), key.as_list().end(), [&](const Value& item) {
    return members.Has(item, item.as_string());
  });
  return all == (op == Operator::kIn);
}

bool ListIn(Operator op, const Value& key, const Value& value, base::Arena& arena,
            Strictness strict) {
  if (op == Operator::kIn || op == Operator::kNotIn)
    return ListInSet(op, key, value, arena, strict);
  const Texts texts = TextsOf(key, arena);
  Members members;
  if (value.is_list()) {
    members = ListMembers(value, strict, arena);
  } else if (value.is_string()) {
    if (texts.size() == 1 && texts[0] == value.as_string()) return !IsNegated(op);
    if (!RangeMembers(value, members)) members = TextMembers(value, strict, arena);
  } else if (IsNumberOrBool(value) &&
             (op == Operator::kAnyIn || op == Operator::kAnyNotIn || strict.unreadable_is_empty)) {
    members = OnlyMember(value, strict, arena);
  }
  if (members.kind == Members::Kind::kNone && !strict.unreadable_is_empty) return false;
  std::size_t held = 0;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (members.Has(key.as_list()[i], texts[i])) ++held;
  }
  switch (op) {
    case Operator::kAnyIn:
      return held > 0;
    case Operator::kAllIn:
      return held == texts.size();
    case Operator::kAnyNotIn:
      return held < texts.size();
    default:
      return held == 0;
  }
}

}  // namespace

std::optional<Operator> ParseOperator(std::string_view name) {
  for (const OperatorName& known : kOperatorNames) {
    if (known.name == name) return known.op;
  }
  for (const OperatorName& known : kOperatorNames) {
    if (!base::EqualsIgnoringCase(known.name, name)) continue;
    return known.op < Operator::kGreaterThan ? known.op : Operator::kNever;
  }
  return std::nullopt;
}

bool Compare(Operator op, const Value& key, const Value& value, base::Arena& arena,
             Strictness strict) {
  if (key.is_null() || (key.is_string() && !MayRead(key.as_string())) ||
      (value.is_string() && !MayRead(value.as_string())))
    return false;
  switch (op) {
    case Operator::kEquals:
      return IsEqual(key, value, strict);
    case Operator::kNotEquals:
      return !IsEqual(key, value, strict);
    case Operator::kIn:
    case Operator::kAnyIn:
    case Operator::kAllIn:
    case Operator::kNotIn:
    case Operator::kAnyNotIn:
    case Operator::kAllNotIn: {
      if (key.is_map()) return false;
      const base::TemporaryMemory for_members(arena);
      return key.is_list() ? ListIn(op, key, value, arena, strict)
                           : ScalarIn(op, key, value, arena, strict);
    }
    case Operator::kGreaterThan:
    case Operator::kGreaterThanOrEquals:
    case Operator::kLessThan:
    case Operator::kLessThanOrEquals:
    case Operator::kDurationGreaterThan:
    case Operator::kDurationGreaterThanOrEquals:
    case Operator::kDurationLessThan:
    case Operator::kDurationLessThanOrEquals: {
      const std::optional<int> order = OrderOf(op, key, value);
      return order && HoldsOrder(op, *order);
    }
    case Operator::kNever:
      break;
  }
  return false;
}

bool AreOrdered(Operator op, const Value& key, const Value& value) {
  return OrderOf(op, key, value).has_value();
}

bool IsListOfScalars(const Value& parsed) {
  return parsed.is_list() && std::ranges::all_of(parsed.as_list(), [](const Value& item) {
           return item.is_string() || IsNumberOrBool(item);
         });
}

}  // namespace portcullis::pattern

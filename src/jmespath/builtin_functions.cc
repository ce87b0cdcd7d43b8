// The functions of JMESPath itself (docs/spec/jmespath.md 6).

#include <algorithm>
#include <cmath>
#include <limits>
#include <string>

#include "base/find_text.h"
#include "base/sort.h"
#include "base/text.h"
#include "base/work_meter.h"
#include "doc/containers.h"
#include "go/text.h"
#include "jmespath/evaluator.h"
#include "jmespath/functions.h"
#include "json/json.h"

namespace portcullis::jmespath {

bool ToText(Call& call, const doc::Value& value, std::string_view& out) {
  if (value.is_string()) {
    out = value.as_string();
    return true;
  }
  if (!call.CheckPrintable(value)) return false;
  json::WriteOptions options;
  options.escape_html = true;
  options.sort_keys = true;
  const auto text = json::WriteWithin(value, call.arena.Room(kMaxResultBytes), call.arena, options);
  if (!text) return call.Reserve(json::WrittenSize(value, kMaxResultBytes, options));  // it fails
  out = *text;
  return call.Scan(out.size());
}

namespace {

using doc::Value;

bool Abs(Call& call, Value& out) {
  out = call.args[0];
  if (!out.is_int()) return call.Return(std::fabs(out.as_double()), out);
  if (out.as_int() == std::numeric_limits<std::int64_t>::min()) {
    return call.Return(std::fabs(AsDouble(out)), out);
  }
  out = Value::Int(std::abs(out.as_int()));
  return true;
}

template <double (*kRound)(double)>
bool Rounded(Call& call, Value& out) {
  out = call.args[0];
  return out.is_int() || call.Return(kRound(out.as_double()), out);
}
double Up(double number) { return std::ceil(number); }
double Down(double number) { return std::floor(number); }

bool Avg(Call& call, Value& out) {
  const std::span<const Value> numbers = call.args[0].as_list();
  if (numbers.empty()) return true;
  double sum = 0;
  for (const Value& number : numbers) sum += AsDouble(number);
  return call.Return(sum / static_cast<double>(numbers.size()), out);
}

bool Contains(Call& call, Value& out) {
  const Value& whole = call.args[0];
  const Value& part = call.args[1];
  bool found = false;
  if (whole.is_string()) {
    found = part.is_string() &&
            base::FindText(whole.as_string(), part.as_string()) != std::string_view::npos;
  } else {
    const std::span<const Value> items = whole.as_list();
    if (!call.Reserve(items.size())) return false;
    found = std::any_of(items.begin(), items.end(), [&](const Value& item) {
      return doc::DataEqual(item, part) || !base::CountWork(1);
    });
  }
  out = Value::Bool(found);
  return true;
}

bool StartsWith(Call& call, Value& out) {
  out = Value::Bool(call.Text(0).starts_with(call.Text(1)));
  return true;
}
bool EndsWith(Call& call, Value& out) {
  out = Value::Bool(call.Text(0).ends_with(call.Text(1)));
  return true;
}

bool Join(Call& call, Value& out) {
  const std::string_view separator = call.Text(0);
  const std::span<const Value> texts = call.args[1].as_list();
  std::size_t size = texts.empty() ? 0 : (texts.size() - 1) * separator.size();
  for (const Value& text : texts) size += text.size();
  if (!call.Reserve(size)) return false;
  char* joined = call.arena.AllocateArray<char>(size);
  char* end = joined;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (i != 0) end = std::copy(separator.begin(), separator.end(), end);
    const std::string_view text = texts[i].as_string();
    end = std::copy(text.begin(), text.end(), end);
  }
  out = Value::String({joined, size});
  return true;
}

template <Value doc::MapEntry::* kMember>
bool Members(Call& call, Value& out) {
  const Value& map = call.args[0];
  if (!call.Reserve(map.size() * sizeof(Value))) return false;
  const std::span<const doc::MapEntry> members = SortedMembers(map, call.arena);
  auto* items = call.arena.AllocateArray<Value>(members.size());
  for (std::size_t i = 0; i < members.size(); ++i) items[i] = members[i].*kMember;
  out = Value::List({items, members.size()});
  return true;
}

bool Length(Call& call, Value& out) {
  const Value& value = call.args[0];
  const std::size_t length =
      value.is_string() ? base::CountCodePoints(value.as_string()) : value.size();
  out = Value::Int(static_cast<std::int64_t>(length));
  return true;
}

bool Map(Call& call, Value& out) {
  const std::span<const Value> items = call.args[1].as_list();
  if (!call.Reserve(items.size() * sizeof(Value))) return false;
  auto* results = call.arena.AllocateArray<Value>(items.size());
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (!call.Apply(0, items[i], results[i])) return false;
  }
  out = Value::List({results, items.size()});
  return true;
}

// Texts by their bytes; numbers by value, with NaN before all others. Both are of one kind.
bool IsLess(const Value& a, const Value& b) {
  if (!base::CountWork(1 + (a.is_string() ? a.size() / base::kBytesPerUnit : 0))) return false;
  if (a.is_string()) return a.as_string() < b.as_string();
  const auto is_nan = [](const Value& v) {
    return v.tag() == doc::Tag::kDouble && std::isnan(v.as_double());
  };
  if (is_nan(a) || is_nan(b)) return is_nan(a) && !is_nan(b);
  return doc::CompareNumbers(a, b) < 0;
}

// The first of the largest, or of the smallest.
template <bool kLargest>
bool IsBetter(const Value& candidate, const Value& best) {
  return kLargest ? IsLess(best, candidate) : IsLess(candidate, best);
}

template <bool kLargest>
bool Extreme(Call& call, Value& out) {
  const std::span<const Value> items = call.args[0].as_list();
  if (items.empty()) return true;
  out = items[0];
  for (const Value& item : items) {
    if (IsBetter<kLargest>(item, out)) out = item;
  }
  return true;
}

bool IsSortable(const Value& key) { return key.is_number() || key.is_string(); }
bool SameKind(const Value& a, const Value& b) { return a.is_string() == b.is_string(); }
constexpr std::string_view kNotSortable = "invalid type, must be number of string";

template <bool kLargest>
bool ExtremeBy(Call& call, Value& out) {
  const std::span<const Value> items = call.args[0].as_list();
  if (items.empty()) return true;
  out = items[0];
  if (items.size() == 1) return true;
  Value best;
  if (!call.Apply(1, items[0], best)) return false;
  if (!IsSortable(best)) return call.Fail(kNotSortable);
  for (const Value& item : items.subspan(1)) {
    Value key;
    if (!call.Apply(1, item, key)) return false;
    if (!IsSortable(key) || !SameKind(key, best)) {
      return call.Fail(best.is_string() ? "invalid type, must be string"
                                        : "invalid type, must be number");
    }
    if (!IsBetter<kLargest>(key, best)) continue;
    best = key;
    out = item;
  }
  return true;
}

bool Merge(Call& call, Value& out) {
  std::size_t size = 0;
  for (const Value& map : call.args) size += map.size();
  if (!call.Reserve(size * sizeof(doc::MapEntry))) return false;
  auto* entries = call.arena.AllocateArray<doc::MapEntry>(size);
  auto* end = entries;
  for (const Value& map : call.args) {
    end = std::copy(map.as_map().begin(), map.as_map().end(), end);
  }
  out = doc::MakeMapOfLast(call.arena, {entries, size});
  return true;
}

bool NotNull(Call& call, Value& out) {
  const auto first = std::find_if(call.args.begin(), call.args.end(),
                                  [](const Value& value) { return !value.is_null(); });
  if (first != call.args.end()) out = *first;
  return true;
}

bool Reverse(Call& call, Value& out) {
  const Value& value = call.args[0];
  if (value.is_list()) {
    if (!call.Reserve(value.size() * sizeof(Value))) return false;
    auto* items = call.arena.AllocateArray<Value>(value.size());
    std::reverse_copy(value.as_list().begin(), value.as_list().end(), items);
    out = Value::List({items, value.size()});
    return true;
  }
  const std::string_view text = value.as_string();
  if (!call.Reserve(text.size())) return false;
  char* reversed = call.arena.AllocateArray<char>(text.size());
  char* end = reversed + text.size();
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t size = base::DecodeRune(text, at).size;
    end -= size;
    std::copy_n(text.data() + at, size, end);
    at += size;
  }
  out = Value::String({reversed, text.size()});
  return true;
}

bool Sort(Call& call, Value& out) {
  const std::span<const Value> items = call.args[0].as_list();
  if (!call.Reserve(items.size() * sizeof(Value))) return false;
  auto* sorted = call.arena.AllocateArray<Value>(items.size());
  std::copy(items.begin(), items.end(), sorted);
  base::StableSort(call.arena, sorted, items.size(), IsLess);
  out = Value::List({sorted, items.size()});
  return true;
}

bool SortBy(Call& call, Value& out) {
  struct Keyed {
    Value key;
    Value item;
  };
  const std::span<const Value> items = call.args[0].as_list();
  out = call.args[0];
  if (items.size() < 2) return true;
  if (!call.Reserve(items.size() * sizeof(Keyed))) return false;
  auto* keyed = call.arena.AllocateArray<Keyed>(items.size());
  for (std::size_t i = 0; i < items.size(); ++i) {
    keyed[i].item = items[i];
    if (!call.Apply(1, items[i], keyed[i].key)) return false;
    if (i == 0 && !IsSortable(keyed[0].key)) return call.Fail(kNotSortable);
    if (!IsSortable(keyed[i].key) || !SameKind(keyed[i].key, keyed[0].key)) {
      return call.Fail("error in sort_by comparison");
    }
  }
  base::StableSort(call.arena, keyed, items.size(),
                   [](const Keyed& a, const Keyed& b) { return IsLess(a.key, b.key); });
  auto* sorted = call.arena.AllocateArray<Value>(items.size());
  for (std::size_t i = 0; i < items.size(); ++i) sorted[i] = keyed[i].item;
  out = Value::List({sorted, items.size()});
  return true;
}

bool ToArray(Call& call, Value& out) {
  out = call.args[0].is_list() ? call.args[0] : doc::MakeList(call.arena, call.args.first(1));
  return true;
}

bool ToNumber(Call& call, Value& out) {
  const Value& value = call.args[0];
  if (value.is_number()) out = value;
  if (!value.is_string()) return true;
  std::int64_t whole = 0;
  if (go::ParseInt(value.as_string(), whole) == go::NumberStatus::kOk) {
    out = Value::Int(whole);
    return true;
  }
  double number = 0;
  if (go::ParseFloat(value.as_string(), number) != go::NumberStatus::kOk) return true;
  return call.Return(number, out);
}

bool ToString(Call& call, Value& out) {
  std::string_view text;
  if (!ToText(call, call.args[0], text)) return false;
  out = Value::String(text);
  return true;
}

bool TypeOfValue(Call& call, Value& out) {
  const Value& value = call.args[0];
  out = Value::String(value.is_number()   ? "number"
                      : value.is_string() ? "string"
                      : value.is_list()   ? "array"
                      : value.is_map()    ? "object"
                      : value.is_bool()   ? "boolean"
                                          : "null");
  return true;
}

constexpr FunctionRow kBuiltin[] = {
    {"abs", "number", "number", Abs},
    {"avg", "array[number]", "number", Avg},
    {"ceil", "number", "number", Rounded<Up>},
    {"contains", "array|string, any", "bool", Contains},
    {"ends_with", "string, string", "bool", EndsWith},
    {"floor", "number", "number", Rounded<Down>},
    {"join", "string, array[string]", "string", Join},
    {"keys", "object", "array", Members<&doc::MapEntry::key>},
    {"length", "string|array|object", "number", Length},
    {"map", "expref, array", "array", Map},
    {"max", "array[number]|array[string]", "any", Extreme<true>},
    {"max_by", "array, expref", "any", ExtremeBy<true>},
    {"merge", "object...", "object", Merge},
    {"min", "array[number]|array[string]", "any", Extreme<false>},
    {"min_by", "array, expref", "any", ExtremeBy<false>},
    {"not_null", "any...", "any", NotNull},
    {"reverse", "array|string", "any", Reverse},
    {"sort", "array[string]|array[number]", "array", Sort},
    {"sort_by", "array, expref", "array", SortBy},
    {"starts_with", "string, string", "bool", StartsWith},
    {"to_array", "any", "array", ToArray},
    {"to_number", "any", "number", ToNumber},
    {"to_string", "any", "string", ToString},
    {"type", "any", "string", TypeOfValue},
    {"values", "object", "array", Members<&doc::MapEntry::value>},
};

}  // namespace

std::span<const FunctionRow> BuiltinFunctions() { return kBuiltin; }

}  // namespace portcullis::jmespath

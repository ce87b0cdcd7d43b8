// cel-go's standard library (docs/spec/cel.md 20): overload ids, signatures, costs, and the code
// behind them. The order of the rows is the order in which a call with unknown types tries them.
// The evaluator computes operators itself; their functions here serve calls with unknown types.

#include "base/find_text.h"
#include "cel/eval/value_ops.h"
#include "cel/lib/call_support.h"
#include "cel/lib/libraries.h"
#include "go/regex.h"
#include "go/time.h"

namespace portcullis::cel {
namespace {

// Functions of null are computed by the evaluator alone, since not all operands are evaluated.
constexpr Overload kStandardOverloads[] = {
    {"conditional", "_?_:_", "(bool, T, T) -> T", nullptr, kUnguarded},
    {"logical_and", "_&&_", "(bool, bool) -> bool", nullptr, kUnguarded | kNonStrict},
    {"logical_or", "_||_", "(bool, bool) -> bool", nullptr, kUnguarded | kNonStrict},
    {"logical_not", "!_", "(bool) -> bool", ops::CallNot, kUnguarded},
    {"not_strictly_false", "@not_strictly_false", "(bool) -> bool", ops::CallNotStrictlyFalse,
     kUnguarded | kNonStrict},
    {"equals", "_==_", "(T, T) -> bool", ops::CallEquals, kUnguarded, costs::SmallerTenth},
    {"not_equals", "_!=_", "(T, T) -> bool", ops::CallNotEquals, kUnguarded, costs::SmallerTenth},
    {"add_bytes", "_+_", "(bytes, bytes) -> bytes", ops::CallAdd, kUnguarded, costs::SumTenth},
    {"add_double", "_+_", "(double, double) -> double", ops::CallAdd, kUnguarded},
    {"add_duration_duration", "_+_", "(duration, duration) -> duration", ops::CallAdd, kUnguarded},
    {"add_duration_timestamp", "_+_", "(duration, timestamp) -> timestamp", ops::CallAdd,
     kUnguarded},
    {"add_timestamp_duration", "_+_", "(timestamp, duration) -> timestamp", ops::CallAdd,
     kUnguarded},
    {"add_int64", "_+_", "(int, int) -> int", ops::CallAdd, kUnguarded},
    {"add_list", "_+_", "(list(T), list(T)) -> list(T)", ops::CallAdd, kUnguarded},
    {"add_string", "_+_", "(string, string) -> string", ops::CallAdd, kUnguarded, costs::SumTenth},
    {"add_uint64", "_+_", "(uint, uint) -> uint", ops::CallAdd, kUnguarded},
    {"subtract_double", "_-_", "(double, double) -> double", ops::CallSubtract, kUnguarded},
    {"subtract_duration_duration", "_-_", "(duration, duration) -> duration", ops::CallSubtract,
     kUnguarded},
    {"subtract_int64", "_-_", "(int, int) -> int", ops::CallSubtract, kUnguarded},
    {"subtract_timestamp_duration", "_-_", "(timestamp, duration) -> timestamp", ops::CallSubtract,
     kUnguarded},
    {"subtract_timestamp_timestamp", "_-_", "(timestamp, timestamp) -> duration", ops::CallSubtract,
     kUnguarded},
    {"subtract_uint64", "_-_", "(uint, uint) -> uint", ops::CallSubtract, kUnguarded},
    {"multiply_double", "_*_", "(double, double) -> double", ops::CallMultiply, kUnguarded},
    {"multiply_int64", "_*_", "(int, int) -> int", ops::CallMultiply, kUnguarded},
    {"multiply_uint64", "_*_", "(uint, uint) -> uint", ops::CallMultiply, kUnguarded},
    {"divide_double", "_/_", "(double, double) -> double", ops::CallDivide, kUnguarded},
    {"divide_int64", "_/_", "(int, int) -> int", ops::CallDivide, kUnguarded},
    {"divide_uint64", "_/_", "(uint, uint) -> uint", ops::CallDivide, kUnguarded},
    {"modulo_int64", "_%_", "(int, int) -> int", ops::CallModulo, kUnguarded},
    {"modulo_uint64", "_%_", "(uint, uint) -> uint", ops::CallModulo, kUnguarded},
    {"negate_double", "-_", "(double) -> double", ops::CallNegate, kUnguarded},
    {"negate_int64", "-_", "(int) -> int", ops::CallNegate, kUnguarded},
    {"less_bool", "_<_", "(bool, bool) -> bool", ops::CallLess, kUnguarded},
    {"less_int64", "_<_", "(int, int) -> bool", ops::CallLess, kUnguarded},
    {"less_int64_double", "_<_", "(int, double) -> bool", ops::CallLess, kUnguarded},
    {"less_int64_uint64", "_<_", "(int, uint) -> bool", ops::CallLess, kUnguarded},
    {"less_uint64", "_<_", "(uint, uint) -> bool", ops::CallLess, kUnguarded},
    {"less_uint64_double", "_<_", "(uint, double) -> bool", ops::CallLess, kUnguarded},
    {"less_uint64_int64", "_<_", "(uint, int) -> bool", ops::CallLess, kUnguarded},
    {"less_double", "_<_", "(double, double) -> bool", ops::CallLess, kUnguarded},
    {"less_double_int64", "_<_", "(double, int) -> bool", ops::CallLess, kUnguarded},
    {"less_double_uint64", "_<_", "(double, uint) -> bool", ops::CallLess, kUnguarded},
    {"less_string", "_<_", "(string, string) -> bool", ops::CallLess, kUnguarded,
     costs::SmallerTenth},
    {"less_bytes", "_<_", "(bytes, bytes) -> bool", ops::CallLess, kUnguarded, costs::SmallerTenth},
    {"less_timestamp", "_<_", "(timestamp, timestamp) -> bool", ops::CallLess, kUnguarded},
    {"less_duration", "_<_", "(duration, duration) -> bool", ops::CallLess, kUnguarded},
    {"less_equals_bool", "_<=_", "(bool, bool) -> bool", ops::CallLessEquals, kUnguarded},
    {"less_equals_int64", "_<=_", "(int, int) -> bool", ops::CallLessEquals, kUnguarded},
    {"less_equals_int64_double", "_<=_", "(int, double) -> bool", ops::CallLessEquals, kUnguarded},
    {"less_equals_int64_uint64", "_<=_", "(int, uint) -> bool", ops::CallLessEquals, kUnguarded},
    {"less_equals_uint64", "_<=_", "(uint, uint) -> bool", ops::CallLessEquals, kUnguarded},
    {"less_equals_uint64_double", "_<=_", "(uint, double) -> bool", ops::CallLessEquals,
     kUnguarded},
    {"less_equals_uint64_int64", "_<=_", "(uint, int) -> bool", ops::CallLessEquals, kUnguarded},
    {"less_equals_double", "_<=_", "(double, double) -> bool", ops::CallLessEquals, kUnguarded},
    {"less_equals_double_int64", "_<=_", "(double, int) -> bool", ops::CallLessEquals, kUnguarded},
    {"less_equals_double_uint64", "_<=_", "(double, uint) -> bool", ops::CallLessEquals,
     kUnguarded},
    {"less_equals_string", "_<=_", "(string, string) -> bool", ops::CallLessEquals, kUnguarded,
     costs::SmallerTenth},
    {"less_equals_bytes", "_<=_", "(bytes, bytes) -> bool", ops::CallLessEquals, kUnguarded,
     costs::SmallerTenth},
    {"less_equals_timestamp", "_<=_", "(timestamp, timestamp) -> bool", ops::CallLessEquals,
     kUnguarded},
    {"less_equals_duration", "_<=_", "(duration, duration) -> bool", ops::CallLessEquals,
     kUnguarded},
    {"greater_bool", "_>_", "(bool, bool) -> bool", ops::CallGreater, kUnguarded},
    {"greater_int64", "_>_", "(int, int) -> bool", ops::CallGreater, kUnguarded},
    {"greater_int64_double", "_>_", "(int, double) -> bool", ops::CallGreater, kUnguarded},
    {"greater_int64_uint64", "_>_", "(int, uint) -> bool", ops::CallGreater, kUnguarded},
    {"greater_uint64", "_>_", "(uint, uint) -> bool", ops::CallGreater, kUnguarded},
    {"greater_uint64_double", "_>_", "(uint, double) -> bool", ops::CallGreater, kUnguarded},
    {"greater_uint64_int64", "_>_", "(uint, int) -> bool", ops::CallGreater, kUnguarded},
    {"greater_double", "_>_", "(double, double) -> bool", ops::CallGreater, kUnguarded},
    {"greater_double_int64", "_>_", "(double, int) -> bool", ops::CallGreater, kUnguarded},
    {"greater_double_uint64", "_>_", "(double, uint) -> bool", ops::CallGreater, kUnguarded},
    {"greater_string", "_>_", "(string, string) -> bool", ops::CallGreater, kUnguarded,
     costs::SmallerTenth},
    {"greater_bytes", "_>_", "(bytes, bytes) -> bool", ops::CallGreater, kUnguarded,
     costs::SmallerTenth},
    {"greater_timestamp", "_>_", "(timestamp, timestamp) -> bool", ops::CallGreater, kUnguarded},
    {"greater_duration", "_>_", "(duration, duration) -> bool", ops::CallGreater, kUnguarded},
    {"greater_equals_bool", "_>=_", "(bool, bool) -> bool", ops::CallGreaterEquals, kUnguarded},
    {"greater_equals_int64", "_>=_", "(int, int) -> bool", ops::CallGreaterEquals, kUnguarded},
    {"greater_equals_int64_double", "_>=_", "(int, double) -> bool", ops::CallGreaterEquals,
     kUnguarded},
    {"greater_equals_int64_uint64", "_>=_", "(int, uint) -> bool", ops::CallGreaterEquals,
     kUnguarded},
    {"greater_equals_uint64", "_>=_", "(uint, uint) -> bool", ops::CallGreaterEquals, kUnguarded},
    {"greater_equals_uint64_double", "_>=_", "(uint, double) -> bool", ops::CallGreaterEquals,
     kUnguarded},
    {"greater_equals_uint64_int64", "_>=_", "(uint, int) -> bool", ops::CallGreaterEquals,
     kUnguarded},
    {"greater_equals_double", "_>=_", "(double, double) -> bool", ops::CallGreaterEquals,
     kUnguarded},
    {"greater_equals_double_int64", "_>=_", "(double, int) -> bool", ops::CallGreaterEquals,
     kUnguarded},
    {"greater_equals_double_uint64", "_>=_", "(double, uint) -> bool", ops::CallGreaterEquals,
     kUnguarded},
    {"greater_equals_string", "_>=_", "(string, string) -> bool", ops::CallGreaterEquals,
     kUnguarded, costs::SmallerTenth},
    {"greater_equals_bytes", "_>=_", "(bytes, bytes) -> bool", ops::CallGreaterEquals, kUnguarded,
     costs::SmallerTenth},
    {"greater_equals_timestamp", "_>=_", "(timestamp, timestamp) -> bool", ops::CallGreaterEquals,
     kUnguarded},
    {"greater_equals_duration", "_>=_", "(duration, duration) -> bool", ops::CallGreaterEquals,
     kUnguarded},
    {"in_list", "@in", "(T, list(T)) -> bool", ops::CallIn, kUnguarded, costs::SecondSize},
    {"in_map", "@in", "(K, map(K, V)) -> bool", ops::CallIn, kUnguarded},
    {"index_list", "_[_]", "(list(T), int) -> T", ops::CallIndex, kUnguarded},
    {"index_map", "_[_]", "(map(K, V), K) -> V", ops::CallIndex, kUnguarded},
    {"size_bytes", "size", "(bytes) -> int", text::Size, kUnguarded},
    {"bytes_size", "size", "(bytes) -> int", text::Size, kMember | kUnguarded},
    {"size_list", "size", "(list(T)) -> int", text::Size, kUnguarded},
    {"list_size", "size", "(list(T)) -> int", text::Size, kMember | kUnguarded},
    {"size_map", "size", "(map(K, V)) -> int", text::Size, kUnguarded},
    {"map_size", "size", "(map(K, V)) -> int", text::Size, kMember | kUnguarded},
    {"size_string", "size", "(string) -> int", text::Size, kUnguarded},
    {"string_size", "size", "(string) -> int", text::Size, kMember | kUnguarded},
    {"contains_string", "contains", "(string, string) -> bool", text::Contains,
     kMember | kUnguarded, costs::Contains},
    {"starts_with_string", "startsWith", "(string, string) -> bool", text::StartsWith,
     kMember | kUnguarded, costs::SecondTenth},
    {"ends_with_string", "endsWith", "(string, string) -> bool", text::EndsWith,
     kMember | kUnguarded, costs::SecondTenth},
    {"matches", "matches", "(string, string) -> bool", text::Matches, kUnguarded},
    {"matches_string", "matches", "(string, string) -> bool", text::Matches, kMember | kUnguarded,
     costs::RegexMatch},
    {"bool_to_bool", "bool", "(bool) -> bool", convert::Identity},
    {"string_to_bool", "bool", "(string) -> bool", convert::ToBool},
    {"bytes_to_bytes", "bytes", "(bytes) -> bytes", convert::Identity},
    {"string_to_bytes", "bytes", "(string) -> bytes", convert::ToBytes, kDefault,
     costs::FirstTenth},
    {"double_to_double", "double", "(double) -> double", convert::Identity},
    {"int64_to_double", "double", "(int) -> double", convert::ToDouble},
    {"string_to_double", "double", "(string) -> double", convert::ToDouble},
    {"uint64_to_double", "double", "(uint) -> double", convert::ToDouble},
    {"duration_to_duration", "duration", "(duration) -> duration", convert::Identity},
    {"string_to_duration", "duration", "(string) -> duration", convert::ToDuration},
    {"to_dyn", "dyn", "(T) -> dyn", convert::Identity, kUnguarded},
    {"int64_to_int64", "int", "(int) -> int", convert::Identity},
    {"double_to_int64", "int", "(double) -> int", convert::ToInt},
    {"duration_to_int64", "int", "(duration) -> int", convert::ToInt},
    {"string_to_int64", "int", "(string) -> int", convert::ToInt},
    {"timestamp_to_int64", "int", "(timestamp) -> int", convert::ToInt},
    {"uint64_to_int64", "int", "(uint) -> int", convert::ToInt},
    {"string_to_string", "string", "(string) -> string", convert::Identity},
    {"bool_to_string", "string", "(bool) -> string", convert::ToText},
    {"bytes_to_string", "string", "(bytes) -> string", convert::ToText, kDefault,
     costs::FirstTenth},
    {"double_to_string", "string", "(double) -> string", convert::ToText},
    {"duration_to_string", "string", "(duration) -> string", convert::ToText},
    {"int64_to_string", "string", "(int) -> string", convert::ToText},
    {"timestamp_to_string", "string", "(timestamp) -> string", convert::ToText},
    {"uint64_to_string", "string", "(uint) -> string", convert::ToText},
    {"timestamp_to_timestamp", "timestamp", "(timestamp) -> timestamp", convert::Identity},
    {"int64_to_timestamp", "timestamp", "(int) -> timestamp", convert::ToTimestamp},
    {"string_to_timestamp", "timestamp", "(string) -> timestamp", convert::ToTimestamp},
    {"type", "type", "(T) -> type(T)", convert::ToType, kUnguarded},
    {"uint64_to_uint64", "uint", "(uint) -> uint", convert::Identity},
    {"double_to_uint64", "uint", "(double) -> uint", convert::ToUint},
    {"int64_to_uint64", "uint", "(int) -> uint", convert::ToUint},
    {"string_to_uint64", "uint", "(string) -> uint", convert::ToUint},
    {"timestamp_to_year", "getFullYear", "(timestamp) -> int", getters::FullYear, kMember},
    {"timestamp_to_year_with_tz", "getFullYear", "(timestamp, string) -> int", getters::FullYear,
     kMember},
    {"timestamp_to_month", "getMonth", "(timestamp) -> int", getters::Month, kMember},
    {"timestamp_to_month_with_tz", "getMonth", "(timestamp, string) -> int", getters::Month,
     kMember},
    {"timestamp_to_day_of_year", "getDayOfYear", "(timestamp) -> int", getters::DayOfYear, kMember},
    {"timestamp_to_day_of_year_with_tz", "getDayOfYear", "(timestamp, string) -> int",
     getters::DayOfYear, kMember},
    {"timestamp_to_day_of_month", "getDayOfMonth", "(timestamp) -> int", getters::DayOfMonth,
     kMember},
    {"timestamp_to_day_of_month_with_tz", "getDayOfMonth", "(timestamp, string) -> int",
     getters::DayOfMonth, kMember},
    {"timestamp_to_day_of_month_1_based", "getDate", "(timestamp) -> int", getters::Date, kMember},
    {"timestamp_to_day_of_month_1_based_with_tz", "getDate", "(timestamp, string) -> int",
     getters::Date, kMember},
    {"timestamp_to_day_of_week", "getDayOfWeek", "(timestamp) -> int", getters::DayOfWeek, kMember},
    {"timestamp_to_day_of_week_with_tz", "getDayOfWeek", "(timestamp, string) -> int",
     getters::DayOfWeek, kMember},
    {"timestamp_to_hours", "getHours", "(timestamp) -> int", getters::Hours, kMember},
    {"timestamp_to_hours_with_tz", "getHours", "(timestamp, string) -> int", getters::Hours,
     kMember},
    {"duration_to_hours", "getHours", "(duration) -> int", getters::DurationHours, kMember},
    {"timestamp_to_minutes", "getMinutes", "(timestamp) -> int", getters::Minutes, kMember},
    {"timestamp_to_minutes_with_tz", "getMinutes", "(timestamp, string) -> int", getters::Minutes,
     kMember},
    {"duration_to_minutes", "getMinutes", "(duration) -> int", getters::DurationMinutes, kMember},
    {"timestamp_to_seconds", "getSeconds", "(timestamp) -> int", getters::Seconds, kMember},
    {"timestamp_to_seconds_with_tz", "getSeconds", "(timestamp, string) -> int", getters::Seconds,
     kMember},
    {"duration_to_seconds", "getSeconds", "(duration) -> int", getters::DurationSeconds, kMember},
    {"timestamp_to_milliseconds", "getMilliseconds", "(timestamp) -> int", getters::Milliseconds,
     kMember},
    {"timestamp_to_milliseconds_with_tz", "getMilliseconds", "(timestamp, string) -> int",
     getters::Milliseconds, kMember},
    {"duration_to_milliseconds", "getMilliseconds", "(duration) -> int",
     getters::DurationMilliseconds, kMember},
};

constexpr Library kStandardLibrary{"cel.lib.std", kStandardOverloads};

}  // namespace

const Library& StandardLibrary() { return kStandardLibrary; }

}  // namespace portcullis::cel

namespace portcullis::cel::ops {

using doc::Value;

Value CallNot(CallContext& context, Args args) noexcept { return Not(context, args[0]); }

Value CallNegate(CallContext& context, Args args) noexcept { return Negate(context, args[0]); }

Value CallNotStrictlyFalse(CallContext&, Args args) noexcept {
  return args[0].is_bool() ? args[0] : Value::Bool(true);
}

Value CallEquals(CallContext& context, Args args) noexcept {
  return Equal(context, args[0], args[1]);
}

// True unless equality is exactly true: incomparable values differ (docs/spec/cel.md 9.4).
Value CallNotEquals(CallContext& context, Args args) noexcept {
  const Value equal = Equal(context, args[0], args[1]);
  return Value::Bool(!(equal.is_bool() && equal.as_bool()));
}

Value CallLess(CallContext& context, Args args) noexcept {
  return Compare(context, Relation::kLess, args[0], args[1]);
}

Value CallLessEquals(CallContext& context, Args args) noexcept {
  return Compare(context, Relation::kLessEqual, args[0], args[1]);
}

Value CallGreater(CallContext& context, Args args) noexcept {
  return Compare(context, Relation::kGreater, args[0], args[1]);
}

Value CallGreaterEquals(CallContext& context, Args args) noexcept {
  return Compare(context, Relation::kGreaterEqual, args[0], args[1]);
}

Value CallAdd(CallContext& context, Args args) noexcept { return Add(context, args[0], args[1]); }

Value CallSubtract(CallContext& context, Args args) noexcept {
  return Subtract(context, args[0], args[1]);
}

Value CallMultiply(CallContext& context, Args args) noexcept {
  return Multiply(context, args[0], args[1]);
}

Value CallDivide(CallContext& context, Args args) noexcept {
  return Divide(context, args[0], args[1]);
}

Value CallModulo(CallContext& context, Args args) noexcept {
  return Modulo(context, args[0], args[1]);
}

Value CallIn(CallContext& context, Args args) noexcept { return In(context, args[0], args[1]); }

Value CallIndex(CallContext& context, Args args) noexcept {
  return Index(context, args[0], args[1]);
}

}  // namespace portcullis::cel::ops

namespace portcullis::cel::text {

using doc::Tag;
using doc::Value;

namespace {

bool AreStrings(Args args) { return args[0].is_string() && args[1].is_string(); }

}  // namespace

Value Size(CallContext& context, Args args) noexcept {
  const Value& value = args[0];
  switch (value.tag()) {
    case Tag::kString:
      return Value::Int(static_cast<std::int64_t>(CodePoints(value)));
    case Tag::kBytes:
    case Tag::kList:
    case Tag::kMap:
      return Value::Int(value.size());
    // These have methods of their own in cel-go, so that the generic text appears.
    case Tag::kDuration:
    case Tag::kTimestamp:
      return context.NoSuchOverload();
    default:
      return context.Error("no such overload: size");
  }
}

Value Contains(CallContext& context, Args args) noexcept {
  if (!AreStrings(args)) return context.NoSuchOverload();
  return Value::Bool(base::FindText(args[0].as_string(), args[1].as_string()) !=
                     std::string_view::npos);
}

Value StartsWith(CallContext& context, Args args) noexcept {
  if (!AreStrings(args)) return context.NoSuchOverload();
  return Value::Bool(args[0].as_string().starts_with(args[1].as_string()));
}

Value EndsWith(CallContext& context, Args args) noexcept {
  if (!AreStrings(args)) return context.NoSuchOverload();
  return Value::Bool(args[0].as_string().ends_with(args[1].as_string()));
}

Value Matches(CallContext& context, Args args) noexcept {
  if (!AreStrings(args)) return context.NoSuchOverload();
  const auto& compiled = go::Cached(args[1].as_string());
  if (!compiled.ok()) return context.Error(compiled.error().message);
  return Value::Bool(compiled.value()->PartialMatch(args[0].as_string()));
}

}  // namespace portcullis::cel::text

namespace portcullis::cel::getters {

using doc::Value;

namespace {

constexpr std::int64_t kNanosPerMilli = 1'000'000;
constexpr std::int64_t kNanosPerSecond = 1'000'000'000;

// The civil time of the timestamp args[0] in the zone args[1] (UTC without one: an offset in the
// timestamp's text plays no part), then `get` of it.
template <typename Get>
Value Civil(CallContext& context, Args args, Get get) {
  const std::int64_t seconds = args[0].timestamp_seconds();
  std::int32_t offset = 0;
  if (args.size() > 1) {
    auto found = go::ZoneOffset(args[1].as_string(), seconds);
    if (!found.ok()) return context.Error(found.error().message);
    offset = *found;
  }
  return Value::Int(get(go::CivilFromSeconds(seconds, offset)));
}

}  // namespace

Value FullYear(CallContext& context, Args args) noexcept {
  return Civil(context, args, [](const go::CivilTime& t) { return t.year; });
}

Value Month(CallContext& context, Args args) noexcept {
  return Civil(context, args, [](const go::CivilTime& t) { return t.month - 1; });
}

Value DayOfYear(CallContext& context, Args args) noexcept {
  return Civil(context, args, [](const go::CivilTime& t) { return t.day_of_year - 1; });
}

Value DayOfMonth(CallContext& context, Args args) noexcept {
  return Civil(context, args, [](const go::CivilTime& t) { return t.day - 1; });
}

Value Date(CallContext& context, Args args) noexcept {
  return Civil(context, args, [](const go::CivilTime& t) { return t.day; });
}

Value DayOfWeek(CallContext& context, Args args) noexcept {
  return Civil(context, args, [](const go::CivilTime& t) { return t.day_of_week; });
}

Value Hours(CallContext& context, Args args) noexcept {
  return Civil(context, args, [](const go::CivilTime& t) { return t.hour; });
}

Value Minutes(CallContext& context, Args args) noexcept {
  return Civil(context, args, [](const go::CivilTime& t) { return t.minute; });
}

Value Seconds(CallContext& context, Args args) noexcept {
  return Civil(context, args, [](const go::CivilTime& t) { return t.second; });
}

Value Milliseconds(CallContext& context, Args args) noexcept {
  const auto millis = static_cast<std::int64_t>(args[0].timestamp_nanos()) / kNanosPerMilli;
  return Civil(context, args, [millis](const go::CivilTime&) { return millis; });
}

// Durations give the total in the unit, not the remainder below the next larger one.
Value DurationHours(CallContext&, Args args) noexcept {
  return Value::Int(args[0].duration_ns() / (3600 * kNanosPerSecond));
}

Value DurationMinutes(CallContext&, Args args) noexcept {
  return Value::Int(args[0].duration_ns() / (60 * kNanosPerSecond));
}

Value DurationSeconds(CallContext&, Args args) noexcept {
  return Value::Int(args[0].duration_ns() / kNanosPerSecond);
}

Value DurationMilliseconds(CallContext&, Args args) noexcept {
  return Value::Int(args[0].duration_ns() / kNanosPerMilli);
}

}  // namespace portcullis::cel::getters

#include "cel/lib/format.h"

#include <array>
#include <charconv>
#include <string>

#include "base/strings.h"
#include "base/text.h"
#include "cel/check/type.h"
#include "cel/eval/value_ops.h"
#include "go/text.h"

namespace portcullis::cel {

using doc::Tag;
using doc::Value;

namespace {

constexpr std::string_view kParseFailure = "could not parse formatting clause: ";
constexpr int kFormatMaxPrecision = 100;  // strings version 5

Value Format(CallContext& context, Args args, FormatValueFunction format, int max_precision) {
  const std::string_view text = args[0].as_string();
  const auto values = args[1].as_list();
  // Kept per thread, so that a warm evaluation allocates from its arena only.
  thread_local std::string out;
  thread_local std::string error;
  out.clear();
  error.clear();
  std::size_t next = 0;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t percent = text.find('%', at);
    out.append(text.substr(at, percent - at));
    if (percent == std::string_view::npos) break;
    at = percent + 1;
    if (at < text.size() && text[at] == '%') {
      out += '%';
      ++at;
      continue;
    }
    if (next >= values.size()) {
      return context.Error("index " + std::to_string(next) + " out of range");
    }
    if (at == text.size()) return context.Error("unexpected end of string");
    FormatClause clause;
    if (!ParseFormatClause(text.substr(at), max_precision, clause, error)) {
      return context.Error(error);
    }
    // The text of a nested value could be longer than memory.
    if (IsTooLarge(values[next], context.arena)) return TooLarge(context, "format");
    // Beyond the room, because a text that no policy could hold is only this call's error.
    clause.limit = std::min(2 * context.arena.Room(kMaxResultBytes), kMaxResultBytes);
    if (!format(clause, values[next], out, error)) {
      return context.Error("error during formatting: " + error);
    }
    if (!context.arena.Fits(out.size(), kMaxResultBytes)) return TooLarge(context, "format");
    ++next;
    at += clause.length;
  }
  return context.String(out);
}

}  // namespace

bool ParseFormatClause(std::string_view text, int max_precision, FormatClause& clause,
                       std::string& error) {
  std::size_t at = 0;
  if (text[0] == '.') {
    ++at;
    while (at < text.size() && text[at] >= '0' && text[at] <= '9') ++at;
    error.assign(kParseFailure).append("error while parsing precision: ");
    if (at == text.size()) {
      error += "could not find end of precision specifier";
      return false;
    }
    const std::string_view digits = text.substr(1, at - 1);
    std::int64_t precision = 0;
    const go::NumberStatus status = go::ParseInt(digits, precision);
    if (status != go::NumberStatus::kOk) {
      error += "error while converting precision to integer: ";
      error += go::NumberErrorText("Atoi", digits, status);
      return false;
    }
    if (max_precision >= 0 && precision > max_precision) {
      error += "precision " + std::to_string(precision) + " exceeds maximum allowed precision " +
               std::to_string(max_precision);
      return false;
    }
    clause.precision = precision;
  }
  const char verb = text[at];
  if (std::string_view("sdfebxXo").find(verb) == std::string_view::npos) {
    error.assign(kParseFailure).append("unrecognized formatting clause \"");
    base::AppendUtf8(error, static_cast<unsigned char>(verb));  // cel-go prints the byte as a rune
    error += '"';
    return false;
  }
  clause.verb = verb;
  clause.length = at + 1;
  return true;
}

std::string_view FormatComplaint(char verb, bool portable) {
  switch (verb) {
    case 's':
      return "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, "
             "types, durations, and timestamps";
    case 'd':
      return portable ? "decimal clause can only be used on ints, uints, and doubles"
                      : "decimal clause can only be used on integers";
    case 'f':
      return portable ? "fixed-point clause can only be used on ints, uints, and doubles"
                      : "fixed-point clause can only be used on doubles";
    case 'e':
      return portable ? "scientific clause can only be used on ints, uints, and doubles"
                      : "scientific clause can only be used on doubles";
    case 'b':
      return portable ? "only ints, uints, and bools can be formatted as binary"
                      : "only integers and bools can be formatted as binary";
    case 'o':
      return portable ? "octal clause can only be used on ints and uints"
                      : "octal clause can only be used on integers";
    default:
      return portable ? "only ints, uints, bytes, and strings can be formatted as hex"
                      : "only integers, byte buffers, and strings can be formatted as hex";
  }
}

void AppendInBase(const Value& integer, unsigned base, bool upper, std::string& out) {
  const bool negative = integer.is_int() && integer.as_int() < 0;
  std::uint64_t magnitude = integer.bits();
  if (negative) magnitude = ~magnitude + 1;
  std::array<char, 72> digits;
  const auto end = std::to_chars(digits.data(), digits.data() + digits.size(), magnitude,
                                 static_cast<int>(base));
  if (negative) out += '-';
  for (const char* p = digits.data(); p != end.ptr; ++p) {
    out += upper ? base::Upper(*p) : *p;
  }
}

void AppendHexBytes(std::string_view bytes, bool upper, std::string& out) {
  const std::size_t start = out.size();
  for (const char c : bytes) base::AppendHex(out, static_cast<unsigned char>(c), 2);
  for (std::size_t i = start; upper && i < out.size(); ++i) out[i] = base::Upper(out[i]);
}

bool AppendRadixClause(const FormatClause& clause, const Value& value, std::string& out) {
  const bool integer = value.is_int() || value.tag() == Tag::kUint;
  const bool upper = clause.verb == 'X';
  switch (clause.verb) {
    case 'b':
      if (value.is_bool()) {
        out += value.as_bool() ? '1' : '0';
        return true;
      }
      if (integer) AppendInBase(value, 2, false, out);
      return integer;
    case 'o':
      if (integer) AppendInBase(value, 8, false, out);
      return integer;
    default:
      if (value.is_string() || value.tag() == Tag::kBytes) {
        AppendHexBytes(value.as_string(), upper, out);
        return true;
      }
      if (integer) AppendInBase(value, 16, upper, out);
      return integer;
  }
}

Value FormatLocalisedCall(CallContext& context, Args args) noexcept {
  return Format(context, args, FormatValueLocalised, kNoPrecisionLimit);
}

Value FormatPortableCall(CallContext& context, Args args) noexcept {
  return Format(context, args, FormatValuePortable, kNoPrecisionLimit);
}

Value FormatBoundedCall(CallContext& context, Args args) noexcept {
  return Format(context, args, FormatValuePortable, kFormatMaxPrecision);
}

namespace {

constexpr int kFormatCheckMaxDepth = 256;

bool IsDynamic(TypeKind kind) {
  return kind == TypeKind::kDyn || kind == TypeKind::kAny || kind == TypeKind::kError ||
         kind == TypeKind::kParam;
}

// A wrapper formats as what it wraps.
TypeKind KindOf(const Type& type) {
  if (type.kind == TypeKind::kWrapper && !type.params.empty()) return type.params[0]->kind;
  return type.kind;
}

bool Accepts(char verb, TypeKind kind, bool portable) {
  const bool integer = kind == TypeKind::kInt || kind == TypeKind::kUint;
  switch (verb) {
    case 's':
      switch (kind) {
        case TypeKind::kList:
        case TypeKind::kMap:
        case TypeKind::kInt:
        case TypeKind::kUint:
        case TypeKind::kDouble:
        case TypeKind::kBool:
        case TypeKind::kString:
        case TypeKind::kTimestamp:
        case TypeKind::kBytes:
        case TypeKind::kDuration:
        case TypeKind::kType:
        case TypeKind::kNull:
          return true;
        default:
          return false;
      }
    case 'd':
      return integer || (portable && kind == TypeKind::kDouble);
    case 'f':
    case 'e':
      return kind == TypeKind::kDouble || (portable ? integer : kind == TypeKind::kString);
    case 'b':
      return integer || kind == TypeKind::kBool;
    case 'o':
      return integer;
    default:
      return integer || kind == TypeKind::kString || kind == TypeKind::kBytes;
  }
}

// The argument, or the part of it, that the clause cannot print.
const FormatArgument* FindBad(const FormatArgument& argument, char verb, bool portable, int depth) {
  if (verb == 's' && depth < kFormatCheckMaxDepth) {
    for (const FormatArgument& child : argument.children) {
      const FormatArgument* bad = FindBad(child, verb, portable, depth + 1);
      if (bad != nullptr) return bad;
    }
  }
  const TypeKind kind = KindOf(*argument.type);
  return IsDynamic(kind) || Accepts(verb, kind, portable) ? nullptr : &argument;
}

FormatIssue AtCall(std::string message) { return {true, 0, std::move(message)}; }

}  // namespace

std::optional<FormatIssue> CheckFormatLiteral(std::string_view text,
                                              const std::vector<FormatArgument>& arguments,
                                              bool portable) {
  std::size_t next = 0;
  std::string error;
  for (std::size_t at = text.find('%'); at != std::string_view::npos; at = text.find('%', at)) {
    ++at;
    if (at == text.size()) return AtCall("unexpected end of string");
    if (text[at] == '%') {
      ++at;
      continue;
    }
    if (next >= arguments.size()) {
      return AtCall("index " + std::to_string(next) + " out of range");
    }
    FormatClause clause;
    if (!ParseFormatClause(text.substr(at), kNoPrecisionLimit, clause, error)) {
      return AtCall(error);
    }
    const FormatArgument* bad = FindBad(arguments[next], clause.verb, portable, 0);
    if (bad != nullptr) {
      std::string message = "error during formatting: ";
      message.append(FormatComplaint(clause.verb, portable)).append(", was given ");
      message.append(BareName(*bad->type));
      return FormatIssue{false, bad->node, std::move(message)};
    }
    ++next;
    at += clause.length;
  }
  if (next < arguments.size()) {
    return AtCall("too many arguments supplied to string.format (expected " + std::to_string(next) +
                  ", got " + std::to_string(arguments.size()) + ")");
  }
  return std::nullopt;
}

using doc::Tag;
using doc::Value;

namespace {

constexpr std::size_t kMaxText = 4096;
constexpr int kTextMaxDepth = 16;

void Append(const Value& value, std::string& out, int depth) {
  if (out.size() > kMaxText) return;
  if (depth > kTextMaxDepth) {
    out += "...";
    return;
  }
  switch (value.tag()) {
    case Tag::kNull:
      out += "null";
      return;
    case Tag::kBool:
      out += value.as_bool() ? "true" : "false";
      return;
    case Tag::kInt:
      out += std::to_string(value.as_int());
      return;
    case Tag::kUint:
      out += std::to_string(value.as_uint());
      return;
    case Tag::kDouble:
      out += go::GoFloat(value.as_double());
      return;
    case Tag::kString:
    case Tag::kBytes:
      out += value.as_string().substr(0, kMaxText);
      return;
    case Tag::kDuration:
      out += go::CelDuration(value.duration_ns());
      return;
    case Tag::kTimestamp:
      out += go::FormatRfc3339(InstantOf(value));
      return;
    case Tag::kType:
      out += BareName(*static_cast<const Type*>(value.type_ptr()));
      return;
    case Tag::kList: {
      out += '[';
      bool first = true;
      for (const Value& item : value.as_list()) {
        if (out.size() > kMaxText) break;
        if (!first) out += ", ";
        first = false;
        Append(item, out, depth + 1);
      }
      out += ']';
      return;
    }
    case Tag::kMap: {
      out += '{';
      bool first = true;
      for (const doc::MapEntry& entry : value.as_map()) {
        if (out.size() > kMaxText) break;
        if (!first) out += ", ";
        first = false;
        Append(entry.key, out, depth + 1);
        out += ": ";
        Append(entry.value, out, depth + 1);
      }
      out += '}';
      return;
    }
    case Tag::kOptional:
      if (!value.has_value()) {
        out += "optional.none()";
        return;
      }
      out += "optional(";
      Append(value.held(), out, depth + 1);
      out += ')';
      return;
    case Tag::kHost:
      out += value.host()->type->name;
      return;
    case Tag::kError:
      out += value.error()->message;
      return;
  }
}

}  // namespace

std::string_view GoNumberName(const Value& value) {
  switch (value.tag()) {
    case Tag::kInt:
      return "int64";
    case Tag::kUint:
      return "uint64";
    case Tag::kDouble:
      return "float64";
    default:
      return {};
  }
}

std::string_view RuntimeTypeName(const Value& value) {
  switch (value.tag()) {
    case Tag::kNull:
      return "null_type";
    case Tag::kBool:
      return "bool";
    case Tag::kInt:
      return "int";
    case Tag::kUint:
      return "uint";
    case Tag::kDouble:
      return "double";
    case Tag::kString:
      return "string";
    case Tag::kBytes:
      return "bytes";
    case Tag::kList:
      return "list";
    case Tag::kMap:
      return "map";
    case Tag::kDuration:
      return "google.protobuf.Duration";
    case Tag::kTimestamp:
      return "google.protobuf.Timestamp";
    case Tag::kType:
      return "type";
    case Tag::kOptional:
      return "optional_type";
    case Tag::kHost:
      return value.host()->type->name;
    case Tag::kError:
      return "error";
  }
  return "error";
}

std::string_view GoTypeName(const Value& value) {
  switch (value.tag()) {
    case Tag::kNull:
      return "types.Null";
    case Tag::kBool:
      return "types.Bool";
    case Tag::kInt:
      return "types.Int";
    case Tag::kUint:
      return "types.Uint";
    case Tag::kDouble:
      return "types.Double";
    case Tag::kString:
      return "types.String";
    case Tag::kBytes:
      return "types.Bytes";
    case Tag::kList:
      return (value.flags() & Value::kConcat) != 0 ? "*types.concatList" : "*types.baseList";
    case Tag::kMap:
      return "*types.baseMap";
    case Tag::kDuration:
      return "types.Duration";
    case Tag::kTimestamp:
      return "types.Timestamp";
    case Tag::kType:
      return "*types.Type";
    case Tag::kOptional:
      return "*types.Optional";
    case Tag::kHost:
      return value.host()->type->name;
    case Tag::kError:
      return "*types.Err";
  }
  return "*types.Err";
}

std::string ValueText(const Value& value) {
  std::string out;
  Append(value, out, 0);
  return out;
}

std::string NoSuchOverloadText(std::string_view function, std::span<const Value> args) {
  std::string out = "no such overload: ";
  out += function;
  out += '(';
  for (std::size_t i = 0; i < args.size(); ++i) {
    if (i != 0) out += ", ";
    out += RuntimeTypeName(args[i]);
  }
  out += ')';
  return out;
}

go::Instant InstantOf(const Value& timestamp) {
  return {timestamp.timestamp_seconds(), timestamp.timestamp_nanos(),
          timestamp.timestamp_offset_minutes()};
}

Value TimestampValue(const go::Instant& instant) {
  return Value::Timestamp(instant.seconds, instant.nanos, instant.offset_minutes);
}

}  // namespace portcullis::cel

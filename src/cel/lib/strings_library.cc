// cel-go's strings extension, with one table for each of its versions (docs/spec/cel.md 14.1). All
// indexes count characters.

#include <algorithm>
#include <array>
#include <string>

#include "base/find_text.h"
#include "base/strings.h"
#include "base/text.h"
#include "cel/eval/value_ops.h"
#include "cel/lib/call_support.h"
#include "cel/lib/format.h"
#include "cel/lib/libraries.h"

namespace portcullis::cel::strings {

// strings_search.cc
doc::Value CharAt(CallContext& context, Args args) noexcept;
doc::Value IndexOf(CallContext& context, Args args) noexcept;
doc::Value LastIndexOf(CallContext& context, Args args) noexcept;
doc::Value Substring(CallContext& context, Args args) noexcept;

// strings_change.cc
doc::Value Join(CallContext& context, Args args) noexcept;
doc::Value LowerAscii(CallContext& context, Args args) noexcept;
doc::Value UpperAscii(CallContext& context, Args args) noexcept;
doc::Value Replace(CallContext& context, Args args) noexcept;
doc::Value Split(CallContext& context, Args args) noexcept;
doc::Value Trim(CallContext& context, Args args) noexcept;
doc::Value Quote(CallContext& context, Args args) noexcept;
doc::Value Reverse(CallContext& context, Args args) noexcept;

using doc::Value;

namespace {

// Unicode White_Space, as Go's unicode.IsSpace.
bool IsSpace(char32_t code) {
  if (code < 0x80) return code == ' ' || (code >= '\t' && code <= '\r');
  return code == 0x85 || code == 0xA0 || code == 0x1680 || (code >= 0x2000 && code <= 0x200A) ||
         code == 0x2028 || code == 0x2029 || code == 0x202F || code == 0x205F || code == 0x3000;
}

template <typename Convert>
Value MapAscii(CallContext& context, const Value& text, Convert convert) {
  const std::string_view from = text.as_string();
  char* out = static_cast<char*>(context.arena.Allocate(from.size(), 1));
  for (std::size_t i = 0; i < from.size(); ++i) out[i] = convert(from[i]);
  return Value::String({out, from.size()}, text.flags());
}

// Copies `part` behind `out` and returns the new end.
char* Put(char* out, std::string_view part) {
  if (!part.empty()) std::memcpy(out, part.data(), part.size());
  return out + part.size();
}

// The end of the separator's next occurrence for an empty separator: one code point further.
std::size_t NextRune(std::string_view text, std::size_t at) {
  return at + base::DecodeRune(text, at).size;
}

}  // namespace

Value Join(CallContext& context, Args args) noexcept {
  const auto items = args[0].as_list();
  const std::string_view separator = args.size() > 1 ? args[1].as_string() : std::string_view();
  std::size_t size = items.empty() ? 0 : separator.size() * (items.size() - 1);
  for (const Value& item : items) {
    if (!item.is_string()) return context.Error("join: invalid input: " + ValueText(item));
    size += item.size();
  }
  if (!context.arena.Fits(size, kMaxResultBytes)) return TooLarge(context, "join");
  char* const begin = static_cast<char*>(context.arena.Allocate(size, 1));
  char* out = begin;
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (i != 0) out = Put(out, separator);
    out = Put(out, items[i].as_string());
  }
  return Value::String({begin, size});
}

Value LowerAscii(CallContext& context, Args args) noexcept {
  return MapAscii(context, args[0], [](char c) { return base::Lower(c); });
}

Value UpperAscii(CallContext& context, Args args) noexcept {
  return MapAscii(context, args[0], base::Upper);
}

Value Replace(CallContext& context, Args args) noexcept {
  const std::string_view text = args[0].as_string();
  const std::string_view old_part = args[1].as_string();
  const std::string_view new_part = args[2].as_string();
  const std::int64_t limit = args.size() > 3 ? args[3].as_int() : -1;
  if (limit == 0 || old_part == new_part) return args[0];

  std::size_t count = 0;
  if (old_part.empty()) {
    count = static_cast<std::size_t>(CodePoints(args[0])) + 1;
  } else {
    for (std::size_t at = base::FindText(text, old_part); at != std::string_view::npos;
         at = base::FindText(text, old_part, at + old_part.size())) {
      ++count;
    }
  }
  if (limit > 0) count = std::min(count, static_cast<std::size_t>(limit));
  if (count == 0) return args[0];
  if (new_part.size() > kMaxResultBytes / count) return TooLarge(context, "replace");
  const std::size_t size = text.size() - count * old_part.size() + count * new_part.size();
  if (!context.arena.Fits(size, kMaxResultBytes)) return TooLarge(context, "replace");

  char* const begin = static_cast<char*>(context.arena.Allocate(size, 1));
  char* out = begin;
  std::size_t at = 0;
  for (std::size_t i = 0; i < count; ++i) {
    std::size_t hit = at;
    if (!old_part.empty()) {
      hit = base::FindText(text, old_part, at);
    } else if (i != 0) {
      hit = NextRune(text, at);
    }
    out = Put(out, text.substr(at, hit - at));
    out = Put(out, new_part);
    at = hit + old_part.size();
  }
  Put(out, text.substr(at));
  return Value::String({begin, size});
}

Value Split(CallContext& context, Args args) noexcept {
  const Value& whole = args[0];
  const std::string_view text = whole.as_string();
  const std::string_view separator = args[1].as_string();
  const std::int64_t limit = args.size() > 2 ? args[2].as_int() : -1;
  ListBuilder parts(context.arena);
  if (limit == 0 || (separator.empty() && text.empty())) return parts.Finish();
  const std::size_t most =
      limit < 0 ? kMaxResultItems
                : static_cast<std::size_t>(std::min<std::int64_t>(limit, kMaxResultItems));
  std::size_t at = 0;
  while (parts.size() + 1 < most) {
    std::size_t hit = 0;
    if (separator.empty()) {
      hit = NextRune(text, at);
      if (hit == text.size()) break;
    } else {
      hit = base::FindText(text, separator, at);
      if (hit == std::string_view::npos) break;
    }
    if (context.arena.exhausted()) return TooLarge(context, "split");
    parts.Add(Slice(whole, text.substr(at, hit - at)));
    at = hit + separator.size();
  }
  parts.Add(Slice(whole, text.substr(at)));
  return parts.Finish();
}

Value Trim(CallContext&, Args args) noexcept {
  std::string_view text = args[0].as_string();
  while (!text.empty()) {
    const base::Rune rune = base::DecodeRune(text);
    if (!rune.valid || !IsSpace(rune.code)) break;
    text.remove_prefix(rune.size);
  }
  while (!text.empty()) {
    const base::Rune rune = base::DecodeLastRune(text);
    if (!rune.valid || !IsSpace(rune.code)) break;
    text.remove_suffix(rune.size);
  }
  return Slice(args[0], text);
}

Value Quote(CallContext& context, Args args) noexcept {
  const std::string_view text = args[0].as_string();
  std::string out;
  out.reserve(text.size() + 2);
  out += '"';
  for (std::size_t at = 0; at < text.size();) {
    const base::Rune rune = base::DecodeRune(text, at);
    if (!base::AppendEscape(rune.code, "abfnrtv\\\"", out)) base::AppendUtf8(out, rune.code);
    at += rune.size;
  }
  out += '"';
  return context.String(out);
}

Value Reverse(CallContext& context, Args args) noexcept {
  const std::string_view text = args[0].as_string();
  char* const begin = static_cast<char*>(context.arena.Allocate(text.size(), 1));
  char* end = begin + text.size();
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t size = base::DecodeRune(text, at).size;
    end -= size;
    std::memcpy(end, text.data() + at, size);
    at += size;
  }
  return Value::String({begin, text.size()}, args[0].flags());
}

using doc::Value;

namespace {

Value OutOfRange(CallContext& context, std::int64_t index) {
  return context.Error("index out of range: " + std::to_string(index));
}

std::int64_t Length(const Value& text) { return static_cast<std::int64_t>(CodePoints(text)); }

// Byte offset of a code point index in 0..Length(text).
std::size_t Offset(const Value& text, std::int64_t index) {
  if (Length(text) == static_cast<std::int64_t>(text.size()))
    return static_cast<std::size_t>(index);
  return base::CodePointOffset(text.as_string(), static_cast<std::size_t>(index));
}

// Code point index of a byte offset.
Value IndexAt(const Value& text, std::size_t offset) {
  return Value::Int(
      static_cast<std::int64_t>(base::CountCodePoints(text.as_string().substr(0, offset))));
}

}  // namespace

Value CharAt(CallContext& context, Args args) noexcept {
  const Value& text = args[0];
  const std::int64_t index = args[1].as_int();
  const std::int64_t length = Length(text);
  if (index < 0 || index > length) return OutOfRange(context, index);
  if (index == length) return Value::String("", Value::kAscii);
  const std::size_t begin = Offset(text, index);
  return Slice(text,
               text.as_string().substr(begin, base::DecodeRune(text.as_string(), begin).size));
}

Value IndexOf(CallContext& context, Args args) noexcept {
  const Value& text = args[0];
  const std::string_view wanted = args[1].as_string();
  const std::int64_t from = args.size() > 2 ? args[2].as_int() : 0;
  const std::int64_t length = Length(text);
  if (from < 0) return OutOfRange(context, from);
  if (wanted.empty()) return Value::Int(std::min(from, length));
  if (from >= length) return Value::Int(-1);
  const std::size_t found = base::FindText(text.as_string(), wanted, Offset(text, from));
  return found == std::string_view::npos ? Value::Int(-1) : IndexAt(text, found);
}

Value LastIndexOf(CallContext& context, Args args) noexcept {
  const Value& text = args[0];
  const std::string_view wanted = args[1].as_string();
  const std::int64_t length = Length(text);
  const std::int64_t from = args.size() > 2 ? args[2].as_int() : length;
  if (from < 0) return OutOfRange(context, from);
  if (wanted.empty()) return Value::Int(std::min(from, length));
  if (args.size() > 2 && from >= length) return Value::Int(-1);
  const std::size_t found =
      base::FindLastText(text.as_string(), wanted, Offset(text, std::min(from, length)));
  return found == std::string_view::npos ? Value::Int(-1) : IndexAt(text, found);
}

Value Substring(CallContext& context, Args args) noexcept {
  const Value& text = args[0];
  const std::int64_t length = Length(text);
  const std::int64_t start = args[1].as_int();
  const std::int64_t end = args.size() > 2 ? args[2].as_int() : length;
  if (args.size() > 2 && start > end) {
    return context.Error("invalid substring range. start: " + std::to_string(start) +
                         ", end: " + std::to_string(end));
  }
  if (start < 0 || start > length) return OutOfRange(context, start);
  if (end < 0 || end > length) return OutOfRange(context, end);
  const std::size_t begin = Offset(text, start);
  return Slice(text, text.as_string().substr(begin, Offset(text, end) - begin));
}

}  // namespace portcullis::cel::strings

namespace portcullis::cel {
namespace {

constexpr std::array kVersion0 = {
    Overload{"string_char_at_int", "charAt", "(string, int) -> string", strings::CharAt, kMember},
    Overload{"string_index_of_string", "indexOf", "(string, string) -> int", strings::IndexOf,
             kMember},
    Overload{"string_index_of_string_int", "indexOf", "(string, string, int) -> int",
             strings::IndexOf, kMember},
    Overload{"string_last_index_of_string", "lastIndexOf", "(string, string) -> int",
             strings::LastIndexOf, kMember},
    Overload{"string_last_index_of_string_int", "lastIndexOf", "(string, string, int) -> int",
             strings::LastIndexOf, kMember},
    Overload{"string_lower_ascii", "lowerAscii", "(string) -> string", strings::LowerAscii,
             kMember},
    Overload{"string_replace_string_string", "replace", "(string, string, string) -> string",
             strings::Replace, kMember},
    Overload{"string_replace_string_string_int", "replace",
             "(string, string, string, int) -> string", strings::Replace, kMember},
    Overload{"string_split_string", "split", "(string, string) -> list(string)", strings::Split,
             kMember},
    Overload{"string_split_string_int", "split", "(string, string, int) -> list(string)",
             strings::Split, kMember},
    Overload{"string_substring_int", "substring", "(string, int) -> string", strings::Substring,
             kMember},
    Overload{"string_substring_int_int", "substring", "(string, int, int) -> string",
             strings::Substring, kMember},
    Overload{"string_trim", "trim", "(string) -> string", strings::Trim, kMember},
    Overload{"string_upper_ascii", "upperAscii", "(string) -> string", strings::UpperAscii,
             kMember},
    Overload{"list_join", "join", "(list(string)) -> string", strings::Join, kMember},
    Overload{"list_join_string", "join", "(list(string), string) -> string", strings::Join,
             kMember},
};

constexpr Overload kQuote{"strings_quote", "strings.quote", "(string) -> string",
                          strings::Quote,  kDefault,        costs::FirstTenth};
constexpr Overload kLocalised{"string_format",     "format", "(string, list(dyn)) -> string",
                              FormatLocalisedCall, kMember,  costs::FirstTenth};
constexpr Overload kPortable4{"string_format",    "format", "(string, list(dyn)) -> string",
                              FormatPortableCall, kMember,  costs::FirstTenth};
constexpr Overload kPortable5{"string_format",   "format", "(string, list(dyn)) -> string",
                              FormatBoundedCall, kMember,  costs::FirstTenth};
constexpr Overload kReverse{"string_reverse", "reverse", "(string) -> string", strings::Reverse,
                            kMember};

template <typename... More>
constexpr auto Extend(More... more) {
  std::array<Overload, kVersion0.size() + sizeof...(more)> all{};
  std::copy(kVersion0.begin(), kVersion0.end(), all.begin());
  std::size_t next = kVersion0.size();
  ((all[next++] = more), ...);
  return all;
}

constexpr auto kVersion1 = Extend(kQuote, kLocalised);
constexpr auto kVersion3 = Extend(kQuote, kLocalised, kReverse);
constexpr auto kVersion4 = Extend(kQuote, kPortable4, kReverse);
constexpr auto kVersion5 = Extend(kQuote, kPortable5, kReverse);

constexpr std::string_view kName = "cel.lib.ext.strings";
constexpr Library kLibraries[] = {
    {kName, kVersion0}, {kName, kVersion1}, {kName, kVersion1},
    {kName, kVersion3}, {kName, kVersion4}, {kName, kVersion5},
};

}  // namespace

const Library& StringsLibrary(int version) {
  return kLibraries[static_cast<std::size_t>(std::clamp(version, 0, 5))];
}

}  // namespace portcullis::cel

#include "base/strings.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"

namespace portcullis::base {
namespace {

absl::string_view ForAbseil(std::string_view text) { return {text.data(), text.size()}; }

template <typename Filter>
std::vector<std::string_view> SplitWith(std::string_view text, char separator, Filter filter) {
  // Abseil finds no part in a view whose pointer is null, but one part in any other empty view.
  if (text.data() == nullptr) text = "";
  std::vector<std::string_view> parts;
  for (const absl::string_view part : absl::StrSplit(ForAbseil(text), separator, filter))
    parts.emplace_back(part.data(), part.size());
  return parts;
}

}  // namespace

std::string Lower(std::string_view text) { return absl::AsciiStrToLower(ForAbseil(text)); }

bool EqualsIgnoringCase(std::string_view a, std::string_view b) {
  return a.size() == b.size() && absl::EqualsIgnoreCase(ForAbseil(a), ForAbseil(b));
}

int HexValue(char c) {
  unsigned value = 0;
  return std::from_chars(&c, &c + 1, value, 16).ec == std::errc() ? static_cast<int>(value) : -1;
}

void AppendHex(std::string& out, std::uint64_t number, std::size_t digits) {
  std::array<char, 16> text;
  const char* end = std::to_chars(text.data(), text.data() + text.size(), number, 16).ptr;
  const auto size = static_cast<std::size_t>(end - text.data());
  out.append(digits - std::min(digits, size), '0').append(text.data(), size);
}

void AppendPercentEscape(std::string& out, char c) {
  out += '%';
  AppendHex(out, static_cast<unsigned char>(c), 2);
  std::transform(out.end() - 2, out.end(), out.end() - 2, Upper);
}

std::vector<std::string_view> Split(std::string_view text, char separator) {
  return SplitWith(text, separator, absl::AllowEmpty());
}

std::vector<std::string_view> SplitNonEmpty(std::string_view text, char separator) {
  return SplitWith(text, separator, absl::SkipEmpty());
}

std::string_view Trim(std::string_view text, std::string_view characters) {
  text.remove_prefix(std::min(text.find_first_not_of(characters), text.size()));
  return text.substr(0, text.find_last_not_of(characters) + 1);  // npos + 1 is 0
}

std::string ReplaceAll(std::string_view text, std::string_view from, std::string_view to) {
  return absl::StrReplaceAll(ForAbseil(text), {{ForAbseil(from), ForAbseil(to)}});
}

}  // namespace portcullis::base

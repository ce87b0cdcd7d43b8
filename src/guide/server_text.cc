// Reads the errors in the texts of API servers.

#include <algorithm>
#include <charconv>

#include "base/strings.h"
#include "base/text.h"
#include "guide/error_help.h"

namespace portcullis::guide {
namespace {

// Finds the word that stands at, behind or before the character that the server names.
void Mark(ExpressionError& error) {
  error.mark = error.column;
  const std::string_view line = error.source;
  const std::size_t at =
      error.column == 0 ? std::string_view::npos : base::CodePointOffset(line, error.column - 1);
  if (at == std::string_view::npos || at >= line.size()) return;
  const auto is_word = [](char c) { return base::IsWordCharacter(c); };
  // `has(c.limits)`: the server names the call, and the field is what is wrong.
  constexpr std::string_view kField = "undefined field '";
  if (error.text.starts_with(kField)) {
    const std::string name =
        "." + std::string(error.text.substr(kField.size(), error.text.rfind('\'') - kField.size()));
    if (const std::size_t found = line.find(name, at); found != std::string_view::npos) {
      error.mark = static_cast<std::uint32_t>(base::CountCodePoints(line.substr(0, found + 1)) + 1);
      error.mark_size = static_cast<std::uint32_t>(name.size() - 1);
      return;
    }
  }
  std::size_t begin = at;
  std::size_t end = at;
  if (line[at] == '(') {
    while (begin > 0 && is_word(line[begin - 1])) --begin;
  } else {
    if (line[at] == '.') end = begin = at + 1;
    while (end < line.size() && is_word(line[end])) ++end;
  }
  if (begin == end) {
    constexpr std::string_view kSigns = "=!<>&|+-*/%?:";
    begin = end = at;
    while (end < line.size() && kSigns.find(line[end]) != std::string_view::npos) ++end;
  }
  error.mark = static_cast<std::uint32_t>(base::CountCodePoints(line.substr(0, begin)) + 1);
  error.mark_size = static_cast<std::uint32_t>(std::max<std::size_t>(end - begin, 1));
}

}  // namespace

std::vector<ExpressionError> FindExpressionErrors(std::string_view message, std::size_t* begin) {
  constexpr std::string_view kStart = "ERROR: <input>:";
  std::vector<ExpressionError> out;
  *begin = message.find(kStart);
  for (std::size_t at = *begin; at != std::string_view::npos;) {
    const std::string_view rest = message.substr(at + kStart.size());
    const std::size_t next = message.find(kStart, at + kStart.size());
    ExpressionError error;
    const char* const end = rest.data() + rest.size();
    const auto line = std::from_chars(rest.data(), end, error.line);
    if (line.ec == std::errc() && line.ptr != end && *line.ptr == ':') {
      const auto column = std::from_chars(line.ptr + 1, end, error.column);
      std::string_view text(column.ptr, static_cast<std::size_t>(end - column.ptr));
      if (text.starts_with(": ")) text.remove_prefix(2);
      const std::size_t line_end = std::min(text.find('\n'), text.size());
      error.text = text.substr(0, line_end);
      constexpr std::string_view kNoContainer = " (in container '')";
      if (error.text.ends_with(kNoContainer)) error.text.remove_suffix(kNoContainer.size());
      constexpr std::string_view kSnippet = "\n | ";
      if (text.substr(line_end).starts_with(kSnippet)) {
        error.source = text.substr(line_end + kSnippet.size());
        error.source = error.source.substr(0, error.source.find('\n'));
      }
      Mark(error);
      out.push_back(error);
    }
    at = next;
  }
  return out;
}

}  // namespace portcullis::guide

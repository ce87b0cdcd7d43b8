#include "input/syntax_error.h"

#include <algorithm>

#include "base/text.h"
#include "input/files.h"

namespace portcullis::input {
namespace {

bool MayHoldSecret(std::string_view text) {
  return text.find("ecret") != std::string_view::npos ||
         text.find("stringData") != std::string_view::npos;
}

// The line of this number, without its end.
std::string_view LineOf(std::string_view text, std::uint32_t first_line, std::uint32_t line) {
  if (line < first_line) return {};
  for (; line != first_line; --line) {
    const std::size_t end = text.find('\n');
    if (end == std::string_view::npos) return {};
    text.remove_prefix(end + 1);
  }
  return text.substr(0, text.find_first_of("\r\n"));
}

// Characters that look like a space, or like nothing, and come from pasting. The parser usually
// stumbles a line later.
std::string InvisibleCharacterHint(std::string_view text, std::uint32_t first_line,
                                   std::uint32_t last_line) {
  constexpr std::pair<std::string_view, std::string_view> kInvisible[] = {
      {"\u00A0", "a no-break space (U+00A0)"},
      {"\u2002", "an en space (U+2002)"},
      {"\u2003", "an em space (U+2003)"},
      {"\u2007", "a figure space (U+2007)"},
      {"\u2009", "a thin space (U+2009)"},
      {"\u200B", "a zero-width space (U+200B)"},
      {"\u202F", "a narrow no-break space (U+202F)"},
      {"\u3000", "an ideographic space (U+3000)"}};
  for (const auto& [bytes, name] : kInvisible) {
    for (std::size_t at = text.find(bytes); at != std::string_view::npos;
         at = text.find(bytes, at + 1)) {
      // Only where YAML expects white space: in indentation, and after `:` or `-`.
      const std::size_t before = text.substr(0, at).find_last_not_of(' ');
      if (before != std::string_view::npos && text[before] != '\n' && text[at - 1] != ':' &&
          text[at - 1] != '-')
        continue;
      const std::size_t line = first_line + base::CountByte(text.substr(0, at), '\n');
      if (line > last_line) break;
      return "line " + std::to_string(line) + " contains " + std::string(name) +
             "; replace it with a normal space";
    }
  }
  return {};
}

// Returns true if a value or a line starts with `{{`, which YAML reads as a map.
bool HasUnquotedBraces(std::string_view text) {
  for (std::size_t at = text.find("{{"); at != text.npos; at = text.find("{{", at + 2)) {
    const std::size_t before = text.substr(0, at).find_last_not_of(' ');
    if (before == text.npos || text[before] == '\n') return true;
    if (before + 1 != at && (text[before] == ':' || text[before] == '-')) return true;
  }
  return false;
}

// Returns the hint for a quoted value that ends early, at a quote that was meant to be part of it.
// `before` is the line up to the error.
std::string InnerQuoteHint(std::string_view before) {
  before = before.substr(0, before.find_last_not_of(' ') + 1);
  if (before.empty()) return {};
  // After an odd number of quotes, the error is inside a value.
  if (std::ranges::count(before, before.back()) % 2 != 0) return {};
  if (before.back() == '"')
    return R"(the value ends at its second double quote: write \" for each one inside it)";
  if (before.back() == '\'')
    return "the value ends at its second single quote: write '' for each one inside it";
  return {};
}

}  // namespace

void HideQuotes(std::string_view text, std::string& message) {
  struct Quote {
    std::string_view before, behind;  // behind: empty for the end of the message
  };
  constexpr Quote kQuotes[] = {{"map key: ", ""}, {", key: ", ""}, {"separator: ", ""},
                               {"anchor '", "'"}, {"`", "`"},      {"unmarshal number ", " into"}};
  constexpr std::size_t kLongest = 60;
  const bool is_secret = MayHoldSecret(text);
  for (const Quote& quote : kQuotes) {
    std::size_t start = message.find(quote.before);
    if (start == std::string::npos) continue;
    start += quote.before.size();
    const std::size_t end = quote.behind.empty()
                                ? message.size()
                                : std::min(message.find(quote.behind, start), message.size());
    const std::string_view quoted = std::string_view(message).substr(start, end - start);
    const bool is_printable =
        std::ranges::none_of(quoted, [](char c) { return (c >= 0 && c < ' ') || c == '\x7F'; }) &&
        base::IsValidUtf8(quoted);
    if (is_secret || quoted.size() > kLongest || !is_printable) {
      message.replace(start, end - start, "...");
    }
  }
}

std::string ShownLine(const base::SourceSpan& span) {
  constexpr std::size_t kLongest = 240;
  const std::string text = ReadStart(span.file);
  if (MayHoldSecret(text)) return {};
  const std::string_view line = LineOf(text, 1, span.line);
  const bool is_text =
      std::ranges::none_of(line, [](char c) { return c >= 0 && c < ' ' && c != '\t'; }) &&
      base::IsValidUtf8(line);
  return line.size() > kLongest || !is_text ? std::string() : std::string(line);
}

std::string HelpForSyntax(std::string_view text, std::uint32_t first_line,
                          const base::Error& error) {
  const auto says = [&](std::string_view part) {
    return error.message.find(part) != std::string::npos;
  };
  const std::string_view line = LineOf(text, first_line, error.span.line);
  const std::size_t at =
      error.span.column == 0 ? line.size() : base::CodePointOffset(line, error.span.column - 1);
  const char here = at < line.size() ? line[at] : '\0';
  if (error.hint.empty() &&
      ((says("cannot start any token") && here == '\t') || says("found a tab character"))) {
    return "this is a tab; YAML must be indented with spaces";
  }
  if (std::string hint = InvisibleCharacterHint(text, first_line, error.span.line); !hint.empty())
    return hint;
  if (!error.hint.empty()) return error.hint;
  const bool has_braces = text.find("{{") != std::string_view::npos;
  if (has_braces && text.find("kyverno.io/v") == std::string_view::npos)
    return "this may be a template that was not rendered";
  if (std::string hint = at < line.size() ? InnerQuoteHint(line.substr(0, at)) : ""; !hint.empty())
    return hint + (has_braces ? ", or render the file if it is a template" : "");
  if (HasUnquotedBraces(text))
    return "quote values that start with {{, or render the file if it is a template";
  if (says("cannot start any token"))
    return "a string that begins with this character needs quotes";
  if (says("mapping values are not allowed")) {
    return line.find(": ") < at ? "a string that contains `: ` needs quotes"
                                : "the line is indented further than its neighbours";
  }
  return {};
}

}  // namespace portcullis::input

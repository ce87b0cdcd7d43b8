#include "yaml/line_breaks.h"

#include <cstddef>

namespace portcullis::yaml {

std::string_view TakeLine(std::string_view& text) {
  constexpr std::string_view kBreaks[] = {"\n", "\r\n", "\r", "\u0085", "\u2028", "\u2029"};
  constexpr std::string_view kFirstBytes = "\n\r\xC2\xE2";
  const std::string_view whole = text;
  for (std::size_t at = whole.find_first_of(kFirstBytes); at != std::string_view::npos;
       at = whole.find_first_of(kFirstBytes, at + 1)) {
    for (const std::string_view line_break : kBreaks) {
      if (!whole.substr(at).starts_with(line_break)) continue;
      text.remove_prefix(at + line_break.size());
      return whole.substr(0, at);
    }
  }
  text.remove_prefix(text.size());
  return whole;
}

bool HasContent(std::string_view text) {
  while (!text.empty()) {
    const std::string_view line = TakeLine(text);
    const std::size_t start = line.find_first_not_of(" \t\v\f");
    if (start != std::string_view::npos && line[start] != '#') return true;
  }
  return false;
}

std::string WithLineFeeds(std::string_view text) {
  std::string out;
  while (!text.empty()) out.append(TakeLine(text)).append("\n");
  return out;
}

}  // namespace portcullis::yaml

#include "editor/descriptions.h"

#include <algorithm>
#include <cstddef>
#include <map>

namespace portcullis::editor {
namespace {

// Returns the text before the first `separator`, and removes it and the separator from `text`.
std::string_view TakeUntil(std::string_view& text, char separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

// Parses descriptions.txt. Each line has comma-separated field paths, a space, and their
// description.
std::map<std::string_view, std::string_view> ReadDescriptions() {
  std::map<std::string_view, std::string_view> out;
  for (std::string_view rest = kDescriptionLines; !rest.empty();) {
    std::string_view line = TakeUntil(rest, '\n');
    if (line.starts_with('#')) continue;
    for (std::string_view keys = TakeUntil(line, ' '); !keys.empty();)
      out[TakeUntil(keys, ',')] = line;
  }
  return out;
}

}  // namespace

std::string_view DescriptionOf(std::string_view path) {
  static const auto kByEnding = ReadDescriptions();
  for (; !path.empty(); path.remove_prefix(1)) {
    if (const auto found = kByEnding.find(path); found != kByEnding.end()) return found->second;
  }
  return {};
}

}  // namespace portcullis::editor

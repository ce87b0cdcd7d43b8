#include "guide/hyphenated_keys.h"

#include <algorithm>
#include <cctype>
#include <vector>

namespace portcullis::guide {
namespace {

// The names with a hyphen that follow a dot outside of quotes, as views into `source`.
std::vector<std::string_view> HyphenatedKeys(std::string_view source) {
  const auto is_of_key = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-';
  };
  std::vector<std::string_view> keys;
  char quote = '\0';
  for (std::size_t i = 0; i < source.size(); ++i) {
    const char c = source[i];
    if (quote != '\0') {
      if (c == '\\') ++i;
      if (c == quote) quote = '\0';
    } else if (c == '\'' || c == '"' || c == '`') {
      quote = c;
    } else if (c == '.') {
      std::string_view rest = source.substr(i + 1);
      if (rest.starts_with('?')) rest.remove_prefix(1);
      const std::string_view key(rest.begin(), std::ranges::find_if_not(rest, is_of_key));
      if (key.find('-') != std::string_view::npos && !key.ends_with('-')) keys.push_back(key);
    }
  }
  return keys;
}

}  // namespace

std::string HelpForHyphenInCel(std::string_view source, std::size_t position) {
  const auto starts_code_point = [](unsigned char c) { return (c & 0xC0U) != 0x80U; };
  for (const std::string_view key : HyphenatedKeys(source)) {
    const auto start =
        static_cast<std::size_t>(std::count_if(source.begin(), key.begin(), starts_code_point));
    if (position < start || position >= start + key.size()) continue;
    const std::string quoted = "'" + std::string(key) + "'";
    return "a key with a hyphen needs quotes: read it with `map[" + quoted +
           "]`, and test for it with `" + quoted + " in map`";
  }
  return {};
}

std::string HelpForHyphenInJmespath(std::string_view source) {
  const std::vector<std::string_view> keys = HyphenatedKeys(source);
  if (keys.empty()) return {};
  return "a key with a hyphen needs double quotes: write `.\"" + std::string(keys.front()) + "\"`";
}

}  // namespace portcullis::guide

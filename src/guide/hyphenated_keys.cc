#include "guide/hyphenated_keys.h"

#include <algorithm>
#include <vector>

#include "base/strings.h"

namespace portcullis::guide {
namespace {

// Returns the rest of `source` after each dot that is not inside quotes.
std::vector<std::string_view> TextsAfterDots(std::string_view source) {
  std::vector<std::string_view> out;
  char quote = '\0';
  for (std::size_t i = 0; i < source.size(); ++i) {
    const char c = source[i];
    if (quote != '\0') {
      if (c == '\\') ++i;
      if (c == quote) quote = '\0';
    } else if (c == '\'' || c == '"' || c == '`') {
      quote = c;
    } else if (c == '.') {
      out.push_back(source.substr(i + 1));
    }
  }
  return out;
}

// Returns the start of `text` that consists of letters, digits and the characters in `others`.
std::string_view LeadingKey(std::string_view text, std::string_view others) {
  const auto is_of_key = [&](char c) { return base::IsAlnum(c) || others.find(c) != others.npos; };
  return {text.begin(), std::ranges::find_if_not(text, is_of_key)};
}

// Returns the names that follow an unquoted dot and contain a hyphen, as views into `source`.
std::vector<std::string_view> HyphenatedKeys(std::string_view source) {
  std::vector<std::string_view> keys;
  for (std::string_view rest : TextsAfterDots(source)) {
    if (rest.starts_with('?')) rest.remove_prefix(1);
    const std::string_view key = LeadingKey(rest, "_-");
    if (key.contains('-') && !key.ends_with('-')) keys.push_back(key);
  }
  return keys;
}

// Returns a key with a dot or a slash that follows a map such as `labels`. The values of those maps
// are strings, so all the text after the map's name must be one key.
std::string_view DottedKeyOfFlatMap(std::string_view source) {
  for (const std::string_view rest : TextsAfterDots(source)) {
    for (const std::string_view map :
         {"labels.", "annotations.", "matchLabels.", "nodeSelector.", "limits.", "requests."}) {
      if (!rest.starts_with(map)) continue;
      const std::string_view key = LeadingKey(rest.substr(map.size()), "_-./");
      if (key.find_first_of("./") != std::string_view::npos && !key.ends_with('.')) return key;
    }
  }
  return {};
}

}  // namespace

base::Hint HelpForHyphenInCel(std::string_view source, std::size_t position) {
  const auto starts_code_point = [](unsigned char c) { return (c & 0xC0U) != 0x80U; };
  for (const std::string_view key : HyphenatedKeys(source)) {
    const auto start =
        static_cast<std::size_t>(std::count_if(source.begin(), key.begin(), starts_code_point));
    if (position < start || position >= start + key.size()) continue;
    const std::string quoted = "'" + std::string(key) + "'";
    return "a key with a hyphen needs quotes: read it with " + base::Edit("map[" + quoted + "]") +
           ", and test for it with " + base::Edit(quoted + " in map");
  }
  return {};
}

base::Hint HelpForUnquotedKey(std::string_view source) {
  if (const std::string_view key = DottedKeyOfFlatMap(source); !key.empty())
    return "a key with a dot or a slash needs double quotes: write " +
           base::Edit(".\"" + std::string(key) + "\"");
  const auto has_slash = [](std::string_view rest) {
    return LeadingKey(rest, "_-/").find('/') != std::string_view::npos;
  };
  if (std::ranges::any_of(TextsAfterDots(source), has_slash))
    return "a key with a slash needs double quotes around all of it, as in " +
           base::Edit(".\"example.com/team\"");
  const std::vector<std::string_view> keys = HyphenatedKeys(source);
  if (keys.empty()) return {};
  return "a key with a hyphen needs double quotes: write " +
         base::Edit(".\"" + std::string(keys.front()) + "\"");
}

}  // namespace portcullis::guide

#include "base/find_text.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace portcullis::base {
namespace {

// Up to this size, comparing the whole search string costs about as much as comparing one
// character, so the standard search is used.
constexpr std::size_t kShortPart = 256;

// Returns the position of the first `part` in `text`, using the Knuth-Morris-Pratt algorithm.
std::size_t SearchLinearly(std::string_view text, std::string_view part) {
  if (part.size() > text.size()) return std::string_view::npos;
  // fallback[i] is the length of the match that remains when a mismatch follows the first i + 1
  // characters of `part`.
  std::vector<std::uint32_t> fallback(part.size());
  std::uint32_t matched = 0;
  const auto advance = [&](char next) {
    while (matched != 0 && part[matched] != next) matched = fallback[matched - 1];
    if (part[matched] == next) ++matched;
    return matched;
  };
  for (std::uint32_t i = 1; i < part.size(); ++i) fallback[i] = advance(part[i]);
  matched = 0;
  std::size_t end = 0;
  for (const char next : text) {
    ++end;
    if (advance(next) == part.size()) return end - part.size();
  }
  return std::string_view::npos;
}

}  // namespace

std::size_t FindText(std::string_view text, std::string_view part, std::size_t from) {
  if (part.size() <= kShortPart || from > text.size()) return text.find(part, from);
  const std::size_t found = SearchLinearly(text.substr(from), part);
  return found == std::string_view::npos ? found : from + found;
}

std::size_t FindLastText(std::string_view text, std::string_view part, std::size_t from) {
  if (part.size() <= kShortPart) return text.rfind(part, from);
  text = text.substr(0, std::min(from, text.size()) + part.size());
  const std::size_t found = SearchLinearly(std::string(text.rbegin(), text.rend()),
                                           std::string(part.rbegin(), part.rend()));
  return found == std::string_view::npos ? found : text.size() - found - part.size();
}

}  // namespace portcullis::base

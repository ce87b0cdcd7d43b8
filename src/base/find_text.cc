#include "base/find_text.h"

#include <algorithm>
#include <cstring>
#include <string>

namespace portcullis::base {
namespace {

// Up to this size, comparing the whole search string costs about as much as comparing one
// character, so the standard search is used.
constexpr std::size_t kShortPart = 256;

// Returns the position of the first `part` in `text`. glibc's memmem takes linear time.
std::size_t SearchLinearly(std::string_view text, std::string_view part) {
  if (part.size() > text.size()) return std::string_view::npos;
  const void* found = ::memmem(text.data(), text.size(), part.data(), part.size());
  if (found == nullptr) return std::string_view::npos;
  return static_cast<std::size_t>(static_cast<const char*>(found) - text.data());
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

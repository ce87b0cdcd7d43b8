#ifndef PORTCULLIS_BASE_SHORTEN_H_
#define PORTCULLIS_BASE_SHORTEN_H_

// Limits the length of texts that quote users' data. All functions are pure.

#include <cstddef>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include "base/arena.h"

namespace portcullis::base {

// The maximum size in bytes of a message, warning or other readable text from an evaluation.
inline constexpr std::size_t kLongestText = std::size_t{64} << 10;
// The maximum size in bytes of a field path that is kept for messages.
inline constexpr std::size_t kLongestShownPath = 512;

// Returns at most `size` bytes of the text. A longer text is cut between UTF-8 characters and ends
// in "...", so `size` must be at least 3.
inline std::string Shortened(std::string_view text, std::size_t size) {
  if (text.size() <= size) return std::string(text);
  size -= 3;
  while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xC0U) == 0x80) --size;
  return std::string(text.substr(0, size)) + "...";
}

// Shortens the text into `arena`. A text that already fits is returned without a copy.
inline std::string_view Shortened(std::string_view text, std::size_t size, Arena& arena) {
  return text.size() <= size ? text : arena.CopyString(Shortened(text, size));
}

// Joins the pieces of a message, and shortens the result to kLongestText.
std::string_view JoinShortened(Arena& arena, std::span<const std::string_view> pieces,
                               std::string_view separator);
inline std::string_view JoinShortened(Arena& arena,
                                      std::initializer_list<std::string_view> pieces) {
  return JoinShortened(arena, {pieces.begin(), pieces.size()}, {});
}

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_SHORTEN_H_

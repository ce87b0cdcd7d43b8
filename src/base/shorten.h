#ifndef PORTCULLIS_BASE_SHORTEN_H_
#define PORTCULLIS_BASE_SHORTEN_H_

// Bounds a text that quotes users' data. Pure functions.

#include <cstddef>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include "base/arena.h"

namespace portcullis::base {

// The longest message, warning or other text for people that an evaluation makes.
inline constexpr std::size_t kLongestText = std::size_t{64} << 10;
// The longest path of a field that is kept for messages.
inline constexpr std::size_t kLongestShownPath = 512;

// At most `size` bytes, which is at least 3. A longer text is cut between characters and ends in
// "...".
inline std::string Shortened(std::string_view text, std::size_t size) {
  if (text.size() <= size) return std::string(text);
  size -= 3;
  while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xC0U) == 0x80) --size;
  return std::string(text.substr(0, size)) + "...";
}

// The same, but a text that fits is not copied.
inline std::string_view Shortened(std::string_view text, std::size_t size, Arena& arena) {
  return text.size() <= size ? text : arena.CopyString(Shortened(text, size));
}

// Joins the pieces of a text for people, and shortens it to kLongestText.
std::string_view JoinShortened(Arena& arena, std::span<const std::string_view> pieces,
                               std::string_view separator);
inline std::string_view JoinShortened(Arena& arena,
                                      std::initializer_list<std::string_view> pieces) {
  return JoinShortened(arena, {pieces.begin(), pieces.size()}, {});
}

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_SHORTEN_H_

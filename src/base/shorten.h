#ifndef PORTCULLIS_BASE_SHORTEN_H_
#define PORTCULLIS_BASE_SHORTEN_H_

// Bounds a text that quotes users' data. A pure function.

#include <cstddef>
#include <string>
#include <string_view>

namespace portcullis::base {

// At most `size` bytes, which is at least 3. A longer text is cut between characters and ends in
// "...".
inline std::string Shortened(std::string_view text, std::size_t size) {
  if (text.size() <= size) return std::string(text);
  size -= 3;
  while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xC0U) == 0x80) --size;
  return std::string(text.substr(0, size)) + "...";
}

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_SHORTEN_H_

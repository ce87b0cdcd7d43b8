#ifndef PORTCULLIS_BASE_COUNT_TEXT_H_
#define PORTCULLIS_BASE_COUNT_TEXT_H_

// Formats a number with its noun for messages.

#include <cstddef>
#include <string>
#include <string_view>

namespace portcullis::base {

// Returns the number followed by the singular or the plural noun, such as "1 file" or "2 files".
inline std::string CountText(std::size_t n, std::string_view one, std::string_view many) {
  return std::to_string(n) + " " + std::string(n == 1 ? one : many);
}

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_COUNT_TEXT_H_

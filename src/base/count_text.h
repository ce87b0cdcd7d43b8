#ifndef PORTCULLIS_BASE_COUNT_TEXT_H_
#define PORTCULLIS_BASE_COUNT_TEXT_H_

// A number with its noun, for messages. Pure.

#include <cstddef>
#include <string>
#include <string_view>

namespace portcullis::base {

// "1 file", "2 files".
inline std::string CountText(std::size_t n, std::string_view one, std::string_view many) {
  return std::to_string(n) + " " + std::string(n == 1 ? one : many);
}

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_COUNT_TEXT_H_

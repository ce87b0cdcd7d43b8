#ifndef PORTCULLIS_BASE_DOUBLE_FROM_CHARS_H_
#define PORTCULLIS_BASE_DOUBLE_FROM_CHARS_H_

// Provides std::from_chars for doubles, which libc++ has only from version 20 and macOS 26. The
// functions are pure.

#include <charconv>

namespace portcullis::base {

// Behaves like std::from_chars, but is built on Abseil. `format` is `general` or `hex`.
std::from_chars_result PortableDoubleFromChars(const char* first, const char* last, double& out,
                                               std::chars_format format);

inline std::from_chars_result DoubleFromChars(
    const char* first, const char* last, double& out,
    std::chars_format format = std::chars_format::general) {
#ifdef _LIBCPP_VERSION
  return PortableDoubleFromChars(first, last, out, format);
#else
  return std::from_chars(first, last, out, format);
#endif
}

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_DOUBLE_FROM_CHARS_H_

// Parses floating-point numbers with Abseil, for standard libraries whose std::from_chars cannot.

#include "base/double_from_chars.h"

#include <string_view>
#include <system_error>

#include "absl/strings/charconv.h"

namespace portcullis::base {

std::from_chars_result PortableDoubleFromChars(const char* first, const char* last, double& out,
                                               std::chars_format format) {
  // Abseil reads a `0x` prefix, where the standard stops after the zero.
  std::string_view digits(first, last);
  if (digits.starts_with('-')) digits.remove_prefix(1);
  const bool has_prefix = digits.starts_with("0x") || digits.starts_with("0X");
  double value = 0;
  const absl::from_chars_result result = absl::from_chars(
      first, has_prefix ? &digits[1] : last, value,
      format == std::chars_format::hex ? absl::chars_format::hex : absl::chars_format::general);
  if (result.ec == std::errc()) out = value;
  return {result.ptr, result.ec};
}

}  // namespace portcullis::base

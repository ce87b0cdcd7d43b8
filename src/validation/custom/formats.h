#ifndef PORTCULLIS_VALIDATION_CUSTOM_FORMATS_H_
#define PORTCULLIS_VALIDATION_CUSTOM_FORMATS_H_

// Checks strings against the `format` keyword of CRD schemas.

#include <cstdint>
#include <optional>
#include <string_view>

namespace portcullis::validation {

// Returns true if `text` has the given format. It also returns true for an unknown format, because
// the API server ignores those.
bool HasFormat(std::string_view text, std::string_view format);
bool IsKnownFormat(std::string_view format);

// Parses a string with `format: duration` into nanoseconds. It accepts Go's syntax, and also units
// as words, as in "3 days 4h".
std::optional<std::int64_t> ParseSchemaDuration(std::string_view text);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_CUSTOM_FORMATS_H_

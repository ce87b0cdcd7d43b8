#ifndef PORTCULLIS_GO_PARSE_BOOL_H_
#define PORTCULLIS_GO_PARSE_BOOL_H_

#include <optional>
#include <string_view>

namespace portcullis::go {

// Parses a boolean as Go's strconv.ParseBool does. Returns nullopt if the text is not a boolean.
inline std::optional<bool> ParseBool(std::string_view text) {
  for (const std::string_view yes : {"1", "t", "T", "TRUE", "true", "True"}) {
    if (text == yes) return true;
  }
  for (const std::string_view no : {"0", "f", "F", "FALSE", "false", "False"}) {
    if (text == no) return false;
  }
  return std::nullopt;
}

}  // namespace portcullis::go

#endif  // PORTCULLIS_GO_PARSE_BOOL_H_

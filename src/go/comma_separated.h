#ifndef PORTCULLIS_GO_COMMA_SEPARATED_H_
#define PORTCULLIS_GO_COMMA_SEPARATED_H_

// Splits a comma-separated list such as `a, b`, as used in annotations and flags.

#include <algorithm>
#include <string_view>
#include <vector>

#include "go/text.h"

namespace portcullis::go {

// Returns the non-empty items, without the white space around them. They point into `text`.
inline std::vector<std::string_view> CommaSeparated(std::string_view text) {
  std::vector<std::string_view> out;
  while (!text.empty()) {
    const std::string_view item = text.substr(0, text.find(','));
    text.remove_prefix(std::min(item.size() + 1, text.size()));
    if (!IsBlank(item)) out.push_back(TrimSpace(item));
  }
  return out;
}

}  // namespace portcullis::go

#endif  // PORTCULLIS_GO_COMMA_SEPARATED_H_

#ifndef PORTCULLIS_GO_COMMA_SEPARATED_H_
#define PORTCULLIS_GO_COMMA_SEPARATED_H_

// Reads a list such as `a, b`, as annotations and flags have them. Pure.

#include <algorithm>
#include <string_view>
#include <vector>

#include "go/text.h"

namespace portcullis::go {

// The items without the white space around them, and without empty ones. They point into `text`.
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

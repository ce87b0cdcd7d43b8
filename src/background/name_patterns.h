#ifndef PORTCULLIS_BACKGROUND_NAME_PATTERNS_H_
#define PORTCULLIS_BACKGROUND_NAME_PATTERNS_H_

// What the text of a generate rule says about the names of its objects, without evaluating it.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "base/text.h"

namespace portcullis::background {

// Replaces the variables and the text between them with `*`: "{{ team }}-admin" gives "*-admin".
inline std::string PatternOfName(std::string_view name) {
  const std::size_t first = name.find("{{");
  const std::size_t last = name.rfind("}}");
  if (name.empty() || name.find("$(") != std::string_view::npos) return "*";
  if (first == std::string_view::npos || last == std::string_view::npos) return std::string(name);
  return std::string(name.substr(0, first)).append("*").append(name.substr(last + 2));
}

enum class NameMatch : std::uint8_t {
  kNo,
  kUnknown,  // the rule computes the whole name, or it is a CEL policy
  kYes,
};

// `patterns` is empty for a CEL policy.
inline NameMatch MatchName(std::span<const std::string> patterns, std::string_view name) {
  NameMatch out = patterns.empty() ? NameMatch::kUnknown : NameMatch::kNo;
  for (const std::string& pattern : patterns) {
    if (base::WildcardMatch(pattern, name))
      out = std::max(out, pattern == "*" ? NameMatch::kUnknown : NameMatch::kYes);
  }
  return out;
}

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_NAME_PATTERNS_H_

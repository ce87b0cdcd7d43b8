#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_WARNING_LINE_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_WARNING_LINE_H_

// Makes a text safe to send as an admission warning. The API server drops a warning that has a
// control character, such as a tab or a line break, or bytes that are not UTF-8.

#include <cstddef>
#include <string_view>

#include "base/arena.h"
#include "base/shorten.h"
#include "base/text.h"

namespace portcullis::policy {

// Returns a copy of `text` in `arena` that is valid UTF-8, is short enough, and has a space in
// place of each control character.
inline std::string_view WarningLine(std::string_view text, base::Arena& arena) {
  // The API server would cut a warning of more than 4,096 characters to 256, without saying so.
  constexpr std::size_t kLongestWarning = 3500;
  if (!base::IsValidUtf8(text)) text = arena.CopyString(base::ToValidUtf8(text));
  text = base::Shortened(text, kLongestWarning, arena);
  char* out = arena.AllocateArray<char>(text.size());
  std::size_t size = 0;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (size != 0 && out[size - 1] == '\xc2' && byte >= 0x80 && byte < 0xa0) {  // U+0080 to U+009F
      out[size - 1] = ' ';
    } else {
      out[size++] = byte < ' ' || byte == 0x7f ? ' ' : c;
    }
  }
  return {out, size};
}

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_WARNING_LINE_H_

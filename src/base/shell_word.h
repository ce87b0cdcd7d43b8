#ifndef PORTCULLIS_BASE_SHELL_WORD_H_
#define PORTCULLIS_BASE_SHELL_WORD_H_

// Quotes users' text for use in a shell command that Portcullis prints.

#include <algorithm>
#include <string>
#include <string_view>

#include "base/strings.h"

namespace portcullis::base {

// Returns the text as one word for a POSIX shell. It adds quotes only if they are necessary.
inline std::string ShellWord(std::string_view text) {
  const auto is_plain = [](char c) {
    return IsAlnum(c) || std::string_view("_-./:=,@").find(c) != std::string_view::npos;
  };
  if (!text.empty() && std::ranges::all_of(text, is_plain)) return std::string(text);
  std::string out = "'";
  for (const char c : text) out += c == '\'' ? std::string_view("'\\''") : std::string_view(&c, 1);
  return out + "'";
}

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_SHELL_WORD_H_

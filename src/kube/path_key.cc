#include "kube/path_key.h"

#include <algorithm>

#include "base/strings.h"

namespace portcullis::kube {
namespace {

constexpr std::size_t kPathKeySize = 1 + kPathKeyWord.size() + kPathKeyDigits;

// Returns the offset of the first key, or npos.
std::size_t FindPathKey(std::string_view text) {
  for (std::size_t word = text.find(kPathKeyWord, 1); word != std::string_view::npos;
       word = text.find(kPathKeyWord, word + 1)) {
    const std::string_view digits = text.substr(word + kPathKeyWord.size(), kPathKeyDigits);
    if ((text[word - 1] == '-' || text[word - 1] == '/') && digits.size() == kPathKeyDigits &&
        std::ranges::all_of(digits, base::IsHexDigit))
      return word - 1;
  }
  return std::string_view::npos;
}

}  // namespace

SplitPath SplitPathKey(std::string_view path) {
  const std::size_t at = FindPathKey(path);
  if (at == std::string_view::npos) return {std::string(path), {}};
  SplitPath out{std::string(path), path.substr(at, kPathKeySize)};
  out.plain.erase(at, kPathKeySize);
  return out;
}

std::string WithoutPathKeys(std::string_view text) {
  std::string out;
  for (std::size_t at = FindPathKey(text); at != std::string_view::npos; at = FindPathKey(text)) {
    out += text.substr(0, at);
    text.remove_prefix(at + kPathKeySize);
  }
  return out.append(text);
}

}  // namespace portcullis::kube

#ifndef PORTCULLIS_KUBE_PATH_KEY_H_
#define PORTCULLIS_KUBE_PATH_KEY_H_

// Recognizes the key in the URL path of a registered webhook: a dash or a slash, the word `key` and
// 32 hexadecimal digits. controllers/registration/keyed_paths.h makes such paths. All functions are
// pure.

#include <cstddef>
#include <string>
#include <string_view>

namespace portcullis::kube {

inline constexpr std::string_view kPathKeyWord = "key";
inline constexpr std::size_t kPathKeyDigits = 32;

struct SplitPath {
  std::string plain;     // the path without its key
  std::string_view key;  // It includes the dash or slash, and is empty if the path has no key.
};

// Takes the first key out of `path`. The result borrows from `path`.
SplitPath SplitPathKey(std::string_view path);

// Returns the text without any key. The API server quotes a webhook's path when a call fails.
std::string WithoutPathKeys(std::string_view text);

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_PATH_KEY_H_

#ifndef PORTCULLIS_GUIDE_HYPHENATED_KEYS_H_
#define PORTCULLIS_GUIDE_HYPHENATED_KEYS_H_

// Help for a key such as `cost-center` behind a dot, where CEL and JMESPath take the hyphen for a
// minus sign. The functions are for expressions that do not compile, and return an empty string if
// there is no such key. Pure.

#include <cstddef>
#include <string>
#include <string_view>

namespace portcullis::guide {

// `position` is that of the compiler's error, which must lie in the key.
std::string HelpForHyphenInCel(std::string_view source, std::size_t position);
// Also for a key with dots or a slash, such as `labels.app.kubernetes.io/name`.
std::string HelpForUnquotedKey(std::string_view source);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_HYPHENATED_KEYS_H_

#ifndef PORTCULLIS_GUIDE_HYPHENATED_KEYS_H_
#define PORTCULLIS_GUIDE_HYPHENATED_KEYS_H_

// Gives help for a key such as `cost-center` after a dot, where CEL and JMESPath take the hyphen
// for a minus sign. The functions are pure, and are meant for expressions that fail. They return an
// empty hint if there is no such key.

#include <cstddef>
#include <string>
#include <string_view>

#include "base/hint.h"

namespace portcullis::guide {

// Returns the help for a CEL expression, if the `position` of the compiler's error lies in such a
// key.
base::Hint HelpForHyphenInCel(std::string_view source, std::size_t position);
// Returns the help for a JMESPath expression. It also covers a key with dots or a slash, such as
// `labels.app.kubernetes.io/name`.
base::Hint HelpForUnquotedKey(std::string_view source);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_HYPHENATED_KEYS_H_

#ifndef PORTCULLIS_GUIDE_SYNTAX_HELP_H_
#define PORTCULLIS_GUIDE_SYNTAX_HELP_H_

// What is meant by text that is no CEL: habits of other languages, brackets and quotes that are not
// closed.

#include <string>
#include <string_view>

#include "base/hint.h"

namespace portcullis::guide {

// `message` is the parser's first error about `source`. Empty: nothing known.
base::Hint HelpForSyntax(std::string_view source, std::string_view message);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_SYNTAX_HELP_H_

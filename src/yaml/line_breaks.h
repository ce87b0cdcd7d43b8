#ifndef PORTCULLIS_YAML_LINE_BREAKS_H_
#define PORTCULLIS_YAML_LINE_BREAKS_H_

// Where the YAML parser ends a line: at LF, but also at CR, NEL, LS and PS (YAML 1.1, section 5.4).
// Code that looks at a text without parsing it must agree, or it takes an object for the rest of a
// comment. Pure functions.

#include <string>
#include <string_view>

namespace portcullis::yaml {

// Removes the first line and its break from `text`, and returns the line.
std::string_view TakeLine(std::string_view& text);

// Whether some line is neither blank nor a comment.
bool HasContent(std::string_view text);

// The text with an LF at the end of each line, in place of its break.
std::string WithLineFeeds(std::string_view text);

}  // namespace portcullis::yaml

#endif  // PORTCULLIS_YAML_LINE_BREAKS_H_

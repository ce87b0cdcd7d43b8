#ifndef PORTCULLIS_YAML_LINE_BREAKS_H_
#define PORTCULLIS_YAML_LINE_BREAKS_H_

// Splits text into lines as the YAML parser does: at LF, but also at CR, NEL, LS and PS (YAML 1.1,
// section 5.4). Code that scans a text without parsing it must use the same breaks, or it may
// mistake an object for the rest of a comment. All functions are pure.

#include <string>
#include <string_view>

namespace portcullis::yaml {

// Removes the first line and its break from `text`, and returns the line.
std::string_view TakeLine(std::string_view& text);

// Returns true if some line is neither blank nor a comment.
bool HasContent(std::string_view text);

// Returns the text with every line ending in LF, whatever its original line break was.
std::string WithLineFeeds(std::string_view text);

}  // namespace portcullis::yaml

#endif  // PORTCULLIS_YAML_LINE_BREAKS_H_

#ifndef PORTCULLIS_CONVERT_REPLACEMENT_H_
#define PORTCULLIS_CONVERT_REPLACEMENT_H_

// Puts new documents into the text of a file (docs/convert.md, "Replace your files"). Whatever is
// not replaced stays as it is written, even if it cannot be parsed. Pure functions.

#include <span>
#include <string>
#include <string_view>

#include "input/document.h"

namespace portcullis::convert {

struct Replacement {
  input::Document document;     // its source is a view into the file's text
  std::string text;             // YAML documents that each begin with `---`, or only comments
  bool keeps_original = false;  // then `text` follows it
};

// The comments of a replaced document move above its replacement. An item of a List is taken out
// of the List.
std::string WithReplacements(std::string_view file, std::span<const Replacement> replacements);

// `text` with the comments of `document`, and with a header that a `---` separates from it.
std::string WithCommentsOf(const input::Document& document, std::string_view file,
                           std::string_view text);

// One JSON object, which is a List if there are several documents. Text that cannot be parsed is
// returned as it is.
std::string AsJsonFile(const std::string& text);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_REPLACEMENT_H_

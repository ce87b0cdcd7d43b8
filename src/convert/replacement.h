#ifndef PORTCULLIS_CONVERT_REPLACEMENT_H_
#define PORTCULLIS_CONVERT_REPLACEMENT_H_

// Puts new documents into the text of a file (docs/convert.md, "Replace your files"). Text that is
// not replaced stays as written, even if it cannot be parsed. The functions are pure.

#include <span>
#include <string>
#include <string_view>

#include "input/document.h"

namespace portcullis::convert {

struct Replacement {
  input::Document document;  // The document to replace. Its source is a view into the file's text.
  std::string text;          // YAML documents that each begin with `---`, or only comments
  // If true, the original document stays, and `text` is inserted after it.
  bool keeps_original = false;
};

// Returns `file` with the replacements applied. The comments of a replaced document move above its
// replacement. A replaced item of a List is taken out of the List.
std::string WithReplacements(std::string_view file, std::span<const Replacement> replacements);

// Returns `text` with the comments of `document` in front. If `document` is the first in `file`,
// the file's header comments above its `---` are included. For an item of a List, `text` is
// returned unchanged.
std::string WithCommentsOf(const input::Document& document, std::string_view file,
                           std::string_view text);

// Converts YAML documents to one JSON object, which is a List if there are several. Text that
// cannot be parsed is returned unchanged.
std::string AsJsonFile(const std::string& text);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_REPLACEMENT_H_

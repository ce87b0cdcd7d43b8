#ifndef PORTCULLIS_REPORT_SOURCE_VIEW_H_
#define PORTCULLIS_REPORT_SOURCE_VIEW_H_

// A line of a manifest or a policy with carets under what a message is about, as compilers show it:
//
//      21 | image: registry.example.com/shop/cart:latest
//         | ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ spec.containers[0].image
//
//   PrintText(ShowSource(input::LineOfMember(document, path), {.label = path}, style), stdout);
//
// Of a line that is too long there is the part around the carets. Texts are made printable. Pure,
// thread-safe.

#include <cstddef>
#include <string>
#include <string_view>

#include "input/source_line.h"
#include "report/output.h"

namespace portcullis::report {

struct SourceView {
  std::size_t margin = 9;       // columns in front of the bar: the number of the line stands there
  std::size_t width = 0;        // of the terminal; 0: it is none, and lines may be long
  std::string_view label = {};  // said behind the carets, or below them if there is no room
  bool is_warning = false;      // the carets are yellow, not red
};

// Two lines or three, each with its line break; nothing for an empty line.
std::string ShowSource(const input::SourceLine& line, const SourceView& view, const Style& style);

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_SOURCE_VIEW_H_

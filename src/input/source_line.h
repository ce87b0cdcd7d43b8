#ifndef PORTCULLIS_INPUT_SOURCE_LINE_H_
#define PORTCULLIS_INPUT_SOURCE_LINE_H_

// The line of an input that a message is about, as it was read, in the parts that a reader tells
// apart:
//
//   `      - image: nginx:latest  # for now`
//     before "- ", key "image: ", value "nginx:latest", after "  # for now"
//
// The blanks at the start of the line are left out, and of a long line there is what stands around
// the member. report::ShowSource prints it with carets under key and value. Value types; the texts
// are copies. Pure functions, thread-safe.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "doc/path.h"
#include "input/document.h"

namespace portcullis::input {

struct SourceLine {
  std::uint32_t line = 0;   // in its file, from 1; 0: there is nothing to show
  bool cut_before = false;  // the line goes on to the left
  bool cut_after = false;   // and to the right
  std::string before;
  std::string key;    // of the member, or the mark in a line without one
  std::string value;  // of a member that is written behind its key; empty for lists and maps
  std::string after;
  std::size_t missing = 0;  // the last steps of the path that are not written

  bool empty() const { return line == 0; }
};

// Where `path` of the document is written. For a member that is not there it is the key of the
// deepest parent that is, without a value; empty for the object itself. Nothing of another object
// that stands on the same line is part of it.
SourceLine LineOfMember(const Document& document, std::string_view path);

}  // namespace portcullis::input

#endif  // PORTCULLIS_INPUT_SOURCE_LINE_H_

#ifndef PORTCULLIS_WORLD_HINTS_YAML_HINTS_H_
#define PORTCULLIS_WORLD_HINTS_YAML_HINTS_H_

// Keeps a hint from breaking the YAML around an expression. A hint shows its edit in backticks, in
// the language of the expression, and the author pastes it into a YAML value that has quotes of its
// own, or none. The function is pure.

#include <string>

#include "doc/path.h"
#include "input/document.h"

namespace portcullis::world {

// If pasting an edit of `hint` would break the string at `path` of the document, adds a line that
// says what YAML needs. Double quotes that the edit introduces are escaped in the edit itself.
void FitHintToYaml(const input::Document& document, const doc::Path& path, std::string& hint);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_HINTS_YAML_HINTS_H_

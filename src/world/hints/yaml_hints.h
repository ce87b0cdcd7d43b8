#ifndef PORTCULLIS_WORLD_HINTS_YAML_HINTS_H_
#define PORTCULLIS_WORLD_HINTS_YAML_HINTS_H_

// Keeps a hint from breaking the YAML around an expression. The author pastes a hint's edit into a
// YAML value that has quotes of its own, or none. The functions are pure.

#include <string>

#include "base/error.h"
#include "base/hint.h"
#include "doc/path.h"
#include "input/document.h"

namespace portcullis::world {

// Returns the hint's text. If pasting one of its edits would break the string at `path` of the
// document, a further line says what YAML needs. Double quotes that an edit introduces are escaped
// in the edit itself.
std::string FitHintToYaml(const input::Document& document, const doc::Path& path,
                          const base::Hint& hint);
// Fits the error's hint to the field that the error is about.
void FitHintToYaml(const input::Document& document, base::Error& error);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_HINTS_YAML_HINTS_H_

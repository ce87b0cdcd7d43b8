#ifndef PORTCULLIS_CONVERT_TREE_PRINT_H_
#define PORTCULLIS_CONVERT_TREE_PRINT_H_

// Returns the tree as CEL text, with long expressions broken into indented lines. The function is
// pure.

#include <string>

#include "convert/tree/expr.h"

namespace portcullis::convert {

std::string Print(const Expr& e);

// Returns true if `name` is a CEL identifier, so that `map.name` can select it.
bool IsIdentifier(std::string_view name);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_TREE_PRINT_H_

#ifndef PORTCULLIS_CONVERT_TREE_PRINT_H_
#define PORTCULLIS_CONVERT_TREE_PRINT_H_

// From a tree to the text of CEL. Long expressions are broken into indented lines. Pure.

#include <string>

#include "convert/tree/expr.h"

namespace portcullis::convert {

std::string Print(const Expr& e);

// Whether `.name` may select this key.
bool IsIdentifier(std::string_view name);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_TREE_PRINT_H_

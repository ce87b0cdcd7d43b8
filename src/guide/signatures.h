#ifndef PORTCULLIS_GUIDE_SIGNATURES_H_
#define PORTCULLIS_GUIDE_SIGNATURES_H_

// Functions and types of CEL as people write them. Pure functions, thread-safe.

#include <string>
#include <string_view>
#include <vector>

#include "cel/check/env.h"
#include "cel/check/type.h"

namespace portcullis::guide {

// "==" for `_==_`, "in" for `@in`, "math.least" for `math.@min`; other names as they are.
std::string_view WrittenName(std::string_view function);
// Whether it is written between or around its arguments: `_+_`, `_[_]`, `_?_:_`.
bool IsOperator(std::string_view function);
// Returns true for the operators `<`, `<=`, `>` and `>=`.
bool IsOrdering(std::string_view function);

// "int", "list(string)", "quantity": what the type is called in a sentence.
std::string TypeText(const cel::Type& type);

// "an int", "a string", "null": such a name with its article.
std::string WithArticle(const std::string& type);

// "string.startsWith(string) -> bool", "size(list(T)) -> int", "int + int -> int".
std::string SignatureText(const cel::OverloadDecl& overload);

// Functions that are called on a value of this type, in alphabetical order. Nothing for dyn.
std::vector<std::string> MethodsOf(const cel::Env& env, const cel::Type& receiver);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_SIGNATURES_H_

#ifndef PORTCULLIS_CONVERT_LANGUAGE_FUNCTIONS_H_
#define PORTCULLIS_CONVERT_LANGUAGE_FUNCTIONS_H_

// The functions of JMESPath that have an equivalent in CEL.

#include <string_view>
#include <vector>

#include "convert/language/scope.h"

namespace portcullis::convert {

// Declines a function that has none.
Cases CallFunction(std::string_view name, const std::vector<Cases>& arguments, Job& job);

// The values of a map, in the order of its keys.
Cases ValuesOf(const Case& map);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_LANGUAGE_FUNCTIONS_H_

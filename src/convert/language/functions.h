#ifndef PORTCULLIS_CONVERT_LANGUAGE_FUNCTIONS_H_
#define PORTCULLIS_CONVERT_LANGUAGE_FUNCTIONS_H_

// Translates calls of JMESPath functions into CEL. Arguments and results are `Cases` (cases.h): the
// forms that a value can take, such as null or missing, each with a CEL condition.

#include <string_view>
#include <vector>

#include "convert/language/scope.h"

namespace portcullis::convert {

// Translates one call of a JMESPath function. If CEL has no equivalent, the policy is declined
// (left unconverted).
Cases CallFunction(std::string_view name, const std::vector<Cases>& arguments, Job& job);

// Returns the list of a map's values, in the order of its keys.
Cases ValuesOf(const Case& map);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_LANGUAGE_FUNCTIONS_H_

#ifndef PORTCULLIS_CONVERT_RULES_CONFIGURATION_H_
#define PORTCULLIS_CONVERT_RULES_CONFIGURATION_H_

// The parts of an ApplyConfiguration, which says the same as a merge that only sets scalars in
// built-in types. It cannot remove, refuses atomic maps and lists, and puts new items last. Pure.

#include <string>
#include <vector>

#include "convert/language/cases.h"
#include "convert/rules/selection.h"

namespace portcullis::convert {

// Whether each request for these resources has an object of one known, built-in type.
bool TakesConfigurations(const std::vector<Resource>& resources, const schema::TypeTable& types);

// Whether a configuration may set a field of this shape to the value.
bool FitsField(const Shape& field, const Cases& value);

// `Object.spec{key: value}` or `{'key': value}`, as the shape demands. Null if it takes neither.
Expr ConfigurationOf(const Shape& shape, const std::string& type, const Exprs& keys_and_values);

// A Pod's configuration for the Pod or the template of its controller, with each value in one
// variable. Null if it has a list, which would have to be written three times.
Expr ForPodOrTemplate(const Expr& configuration, int stage);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_CONFIGURATION_H_

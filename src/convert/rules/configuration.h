#ifndef PORTCULLIS_CONVERT_RULES_CONFIGURATION_H_
#define PORTCULLIS_CONVERT_RULES_CONFIGURATION_H_

// Builds ApplyConfiguration expressions, which can replace a strategic merge that only sets scalars
// in built-in types. An ApplyConfiguration cannot remove fields, refuses atomic maps and lists, and
// puts new items last. The functions are pure.

#include <string>
#include <vector>

#include "convert/language/cases.h"
#include "convert/rules/selection.h"

namespace portcullis::convert {

// Returns true if an ApplyConfiguration can be used for these resources: each request for them must
// have an object of one known, built-in type.
bool TakesConfigurations(const std::vector<Resource>& resources, const schema::TypeTable& types);

// Returns true if an ApplyConfiguration may set a field of this shape to `value`.
bool FitsField(const Shape& field, const Cases& value);

// Returns `Object.spec{key: value}` if `shape` is a struct, and `{'key': value}` if it is a map.
// Returns null if neither form can be used.
Expr ConfigurationOf(const Shape& shape, const std::string& type, const Exprs& keys_and_values);

// Adapts a Pod's ApplyConfiguration so that it also applies to the Pod template of a controller.
// Each value moves into a variable. Returns null if it has a list, which would have to be written
// three times.
Expr ForPodOrTemplate(const Expr& configuration, int stage);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_CONFIGURATION_H_

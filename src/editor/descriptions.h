#ifndef PORTCULLIS_EDITOR_DESCRIPTIONS_H_
#define PORTCULLIS_EDITOR_DESCRIPTIONS_H_

// Provides the description that an editor shows for a field. Pure and thread-safe.

#include <string_view>

namespace portcullis::editor {

// Returns the description of a field, or an empty string if it has none. `path` is the kind
// followed by the field names, without list indexes: `ClusterPolicy.spec.rules.name`. The longest
// entry in descriptions.txt that is a suffix of `path` is used.
std::string_view DescriptionOf(std::string_view path);

// The content of descriptions.txt.
extern const std::string_view kDescriptionLines;

}  // namespace portcullis::editor

#endif  // PORTCULLIS_EDITOR_DESCRIPTIONS_H_

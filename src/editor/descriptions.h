#ifndef PORTCULLIS_EDITOR_DESCRIPTIONS_H_
#define PORTCULLIS_EDITOR_DESCRIPTIONS_H_

// What an editor shows for a field. Pure, thread-safe.

#include <string_view>

namespace portcullis::editor {

// `path` is the kind and the field names, without list indexes: `ClusterPolicy.spec.rules.name`.
// Of the entries in descriptions.txt, the longest one with which the path ends wins. Empty if there
// is none.
std::string_view DescriptionOf(std::string_view path);

// The content of descriptions.txt.
extern const std::string_view kDescriptionLines;

}  // namespace portcullis::editor

#endif  // PORTCULLIS_EDITOR_DESCRIPTIONS_H_

#ifndef PORTCULLIS_MISTAKES_LOOK_UP_ARGUMENTS_H_
#define PORTCULLIS_MISTAKES_LOOK_UP_ARGUMENTS_H_

// Checks the arguments of Kyverno's `resource` functions against the schemas of the matched kinds.
// The CEL compiler cannot do that, because `object` has no static type in Kyverno's policies. The
// function is pure and thread-safe.

#include <string_view>
#include <vector>

#include "guide/cel_mistakes.h"

namespace portcullis::mistakes {

// Finds string fields that are passed where no overload takes a string. An example is
// `resource.List('v1', 'pods', object.metadata.namespace)` in a namespaced policy, where the third
// argument is a map of labels.
std::vector<guide::Mistake> MisplacedStrings(std::string_view source,
                                             const guide::KnownVariables& variables,
                                             bool is_namespaced);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_LOOK_UP_ARGUMENTS_H_

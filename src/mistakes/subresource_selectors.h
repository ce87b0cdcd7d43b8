#ifndef PORTCULLIS_MISTAKES_SUBRESOURCE_SELECTORS_H_
#define PORTCULLIS_MISTAKES_SUBRESOURCE_SELECTORS_H_

// Finds a label selector that can never match a subresource such as `pods/exec`. Such a request
// holds a PodExecOptions, which lacks the Pod's labels (docs/reference/checking-files.md). The
// functions are pure.

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::mistakes {

// Returns the warnings for any kind of policy or exception. They have a field path, but no source
// location.
base::ErrorList FindSelectorsOnSubresources(const doc::Value& policy);

// Returns the warnings for a binding, whose selector also applies to the rules of its policy.
base::ErrorList FindSelectorsOnSubresources(const doc::Value& binding, const doc::Value& policy);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_SUBRESOURCE_SELECTORS_H_

#ifndef PORTCULLIS_MISTAKES_SUBRESOURCE_SELECTORS_H_
#define PORTCULLIS_MISTAKES_SUBRESOURCE_SELECTORS_H_

// Finds a label selector that can never match a subresource such as `pods/exec`. Such a request
// holds a PodExecOptions, which lacks the Pod's labels (docs/reference/checking-files.md). Pure.

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::mistakes {

// For a policy or exception of any family. The warnings have a path, but no place.
base::ErrorList FindSelectorsOnSubresources(const doc::Value& policy);

// The same for a binding, whose selector also applies to the rules of its policy.
base::ErrorList FindSelectorsOnSubresources(const doc::Value& binding, const doc::Value& policy);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_SUBRESOURCE_SELECTORS_H_

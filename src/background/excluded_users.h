#ifndef PORTCULLIS_BACKGROUND_EXCLUDED_USERS_H_
#define PORTCULLIS_BACKGROUND_EXCLUDED_USERS_H_

// Kyverno ignores the requests of excluded users, and those that fail the webhooks' match
// conditions. A watch shows neither the user nor the request, so these pure functions tell whether
// a change may come from such a request.

#include "background/evaluator.h"

namespace portcullis::background {

// Returns true if a request about any object may be exempt because of its user. `conditions` are
// the webhooks' match conditions. The kubelets, which Kyverno's chart excludes, do not count.
bool ExcludesUsers(const webhooks::RequestFilter& filter, const doc::Value& conditions);

// Returns true if a request that Kyverno ignores may have written or deleted the object. `object`
// is null if it is unknown.
bool MayBeOfExcludedUser(const PolicyView& view, const ApiResource& resource,
                         const doc::Value& object);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_EXCLUDED_USERS_H_

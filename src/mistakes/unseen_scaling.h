#ifndef PORTCULLIS_MISTAKES_UNSEEN_SCALING_H_
#define PORTCULLIS_MISTAKES_UNSEEN_SCALING_H_

// Finds a CEL policy that limits `spec.replicas` in updates, but does not match the subresource
// `scale`. `kubectl scale` and autoscalers change that field through the subresource. The function
// is pure.

#include "base/error.h"
#include "doc/value.h"
#include "schema/schema.h"
#include "world/policy_sources.h"

namespace portcullis::mistakes {

// Returns at most one warning, with its field path. It returns none if one of `policies` validates
// the subresource.
base::ErrorList FindUnseenScaling(const doc::Value& policy, const world::PolicySources& policies,
                                  const schema::TypeTable& types);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_UNSEEN_SCALING_H_

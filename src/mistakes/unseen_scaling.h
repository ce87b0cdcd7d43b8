#ifndef PORTCULLIS_MISTAKES_UNSEEN_SCALING_H_
#define PORTCULLIS_MISTAKES_UNSEEN_SCALING_H_

// A CEL policy that limits `spec.replicas` in updates, but does not match the subresource `scale`,
// through which `kubectl scale` and autoscalers change that field. Pure.

#include "base/error.h"
#include "doc/value.h"
#include "schema/schema.h"
#include "world/policy_sources.h"

namespace portcullis::mistakes {

// At most one warning, with its path. There is none if one of `policies` validates the subresource.
base::ErrorList FindUnseenScaling(const doc::Value& policy, const world::PolicySources& policies,
                                  const schema::TypeTable& types);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_UNSEEN_SCALING_H_

#ifndef PORTCULLIS_WEBHOOKS_REACH_H_
#define PORTCULLIS_WEBHOOKS_REACH_H_

// Finds policies and rules that no admission request can reach. The function is pure.

#include <string>
#include <vector>

#include "base/error.h"
#include "schema/schema.h"
#include "webhooks/generate.h"
#include "webhooks/request_filter.h"

namespace portcullis::webhooks {

// The settings of an installation that keep requests from its policies. All members are borrowed.
struct Installation {
  const schema::TypeTable& types;
  const WebhookTarget& target;
  const RequestFilter& filter;
  bool knows_all_kinds = false;  // if false, a kind that `types` lacks may exist
};

struct Reach {
  // One error for the whole policy, or else one for each unreachable classic rule, with its path.
  base::ErrorList unreachable;
  bool is_never_asked = false;  // true if no request reaches any part of the policy
  // A message for the policy's status. It says that no request reaches the policy, or that it names
  // only unserved versions of some resource. It is empty if neither applies.
  std::string problem;
};

// Returns which parts of a valid policy no request reaches. Rules that do nothing at admission are
// ignored.
Reach ReachOf(const doc::Value& policy, const Installation& installation);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_REACH_H_

#ifndef PORTCULLIS_WEBHOOKS_REACH_H_
#define PORTCULLIS_WEBHOOKS_REACH_H_

// Finds policies and rules that no admission request can reach. Pure.

#include <string>
#include <vector>

#include "base/error.h"
#include "schema/schema.h"
#include "webhooks/generate.h"
#include "webhooks/request_filter.h"

namespace portcullis::webhooks {

// What an installation never shows to its policies. All is borrowed.
struct Installation {
  const schema::TypeTable& types;
  const WebhookTarget& target;
  const RequestFilter& filter;
  bool knows_all_kinds = false;  // otherwise an unknown kind may exist
};

struct Reach {
  // For the whole policy, or else for each classic rule, with its path.
  base::ErrorList unreachable;
  bool is_never_asked = false;  // the whole policy
  // For its status: that it is never asked, or never about a resource whose versions it names
  // wrongly. Empty: neither.
  std::string problem;
};

// `policy` is a valid document. Rules that do nothing at admission are not looked at.
Reach ReachOf(const doc::Value& policy, const Installation& installation);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_REACH_H_

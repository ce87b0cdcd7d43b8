#ifndef PORTCULLIS_WEBHOOKS_LOCKOUT_H_
#define PORTCULLIS_WEBHOOKS_LOCKOUT_H_

// Which parts of a cluster stand still while a webhook is down that must be asked.

#include <span>
#include <string>
#include <vector>

#include "schema/schema.h"
#include "webhooks/hook.h"

namespace portcullis::webhooks {

struct Lockout {
  std::string effect;  // "no node can join the cluster"
  std::string fix;
  // False if it takes more than the outage, such as a drain or full nodes, or if a label or
  // field of the webhook's own Pods may exempt them.
  bool is_certain = true;
};

// As if the hook failed closed, whatever its failurePolicy. Of `daemon_sets`, a node needs those
// that are node-critical and use its network, as network plug-ins do. Pure.
std::vector<Lockout> FindLockouts(const Hook& hook, const schema::TypeTable& types,
                                  std::span<const doc::Value> daemon_sets);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_LOCKOUT_H_

#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_ACTIVE_RULE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_ACTIVE_RULE_H_

// What the leader knows about a loaded generate or mutate-existing rule. A *trigger* is an object
// that the rule matches, and a *pass* queues the rule for all triggers that may need it. Use the
// type only on the thread of the event loop.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "background/catalog.h"
#include "background/cluster/objects.h"

namespace portcullis::background {

// All queued items of the rule share this record.
struct ActiveRule {
  std::string id;
  std::string policy_uid;
  // Points into Environment::view. It is null once the rule is no longer loaded.
  const TriggerRule* rule = nullptr;
  // The hash of the last version of the rule that TriggerController has handled, or 0.
  std::int64_t digest = 0;
  std::uint64_t exceptions_digest = 0;
  // True unless an earlier leader has finished the pass of this version.
  bool is_new_version = false;
  // True if the checkpoint knew of no earlier version of the rule.
  bool is_first_version = false;
  // When the rule began to match its triggers.
  Moment since = {};
  // When the user wrote the version of the rule that this leader has loaded.
  Moment written = {};
  // The resources of the rule's triggers, by API path.
  std::map<std::string, ResourcePtr> resources = {};
  // The paths for which this version's pass has been queued.
  std::set<std::string> passed = {};
  // The paths whose watch events are passed to the rule.
  std::set<std::string> followed = {};
  // True once this version's pass has been queued for each resource that can be listed.
  bool has_begun = false;
  // When that pass or the last pause has ended, by the event loop's clock.
  std::optional<std::uint64_t> pass_ended_at = {};
  // True if the rest of the current pass can be skipped, because the rule mutates the same objects
  // for every trigger and has done so once.
  mutable bool is_pass_done = false;
  // A job has found the stored policy unchanged after the item with this serial was queued.
  mutable std::uint64_t checked_serial = 0;

  bool IsInScope(const ObjectRef& trigger) const {
    return rule->policy->info->ns.empty() || rule->policy->info->ns == trigger.ns;
  }
};

// The key is the rule's ID.
using ActiveRules = std::map<std::string, std::shared_ptr<ActiveRule>>;

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_ACTIVE_RULE_H_

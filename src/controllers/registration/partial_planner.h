#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_PARTIAL_PLANNER_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_PARTIAL_PLANNER_H_

// Plans the webhooks for a subset of the loaded policies, when the API server refuses the
// configuration for all of them (the full plan). Policies share webhooks, so a policy cannot be
// left out by editing the full configuration.
//
// Replicas know only the full plan. A webhook that has the same policies as a webhook of the full
// plan keeps its revision. Any other webhook gets a revision that no replica knows, so replicas
// select its policies by its URL path (server/routing.h).
//
// Policies are named as in ClusterObject::place, for example "Policy shop/no-latest". A planner is
// immutable.

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "engine/snapshot.h"
#include "webhooks/generate.h"
#include "webhooks/needs.h"

namespace portcullis::controllers {

class PartialPlanner {
 public:
  using Names = std::set<std::string>;
  // The policies of each webhook of the full plan, by revision.
  using FullPlan = std::map<std::string, Names, std::less<>>;

  // Each of `needs` says which requests and webhook settings a policy of the full plan requires.
  // The planner copies the values that `needs` and `target` refer to.
  PartialPlanner(std::shared_ptr<const engine::Snapshot> snapshot, webhooks::WebhookTarget target,
                 std::vector<webhooks::PolicyNeed> needs, FullPlan full_plan);

  static std::string NameOf(const policy::PolicyInfo& policy);
  const schema::TypeTable& types() const { return *snapshot_->types; }

  // Returns the policies that need a mutating webhook, or a validating one if `mutating` is false.
  Names Policies(bool mutating) const;
  // Returns the policies for which the webhook was planned, even if it was planned for earlier
  // versions of them. If the webhook's path is ambiguous, the result may include other policies.
  Names PoliciesOf(const doc::Value& webhook) const;
  // Returns the expressions of the policy's match conditions that may be copied into its webhooks.
  Names ConditionsOf(const std::string& policy) const;
  // Returns a text that changes whenever the policy needs something else of its webhooks. The text
  // is empty if the policy needs no webhook.
  std::string Fingerprint(const std::string& policy) const;

  // Returns a configuration's `webhooks` list without the policies in `left_out`. The policies in
  // `as_stored` get only the requests and settings that they already have in the configuration
  // `stored`.
  doc::Value Webhooks(bool mutating, const Names& left_out, const Names& as_stored,
                      const doc::Value& stored, base::Arena& arena) const;

 private:
  void CopyValues(webhooks::HookFilter& filter);
  void CopyValues(webhooks::PolicyNeed& need);
  void Pin(std::vector<webhooks::HookPlan>& plans) const;

  std::shared_ptr<const engine::Snapshot> snapshot_;  // owns the PolicyInfo of each need
  base::Arena arena_;
  webhooks::WebhookTarget target_;
  std::vector<webhooks::PolicyNeed> needs_;
  std::multimap<std::string, const webhooks::PolicyNeed*> needs_by_name_;
  FullPlan full_plan_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_PARTIAL_PLANNER_H_

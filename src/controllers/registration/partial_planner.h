#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_PARTIAL_PLANNER_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_PARTIAL_PLANNER_H_

// Plans the webhooks of some of the loaded policies, for an API server that refuses those of all.
// Policies share webhooks, so one cannot be left out by editing the full configuration.
//
// Replicas know only the full plan. A webhook that has the same policies as one of that plan keeps
// its revision. Any other gets a revision that no replica has, so they select its policies by its
// path (server/routing.h).
//
// A policy is named as in ClusterObject::place: "Policy shop/no-latest". Immutable.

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

  // `needs` are those of the full plan. It copies the values that they and `target` borrow.
  PartialPlanner(std::shared_ptr<const engine::Snapshot> snapshot, webhooks::WebhookTarget target,
                 std::vector<webhooks::PolicyNeed> needs, FullPlan full_plan);

  static std::string NameOf(const policy::PolicyInfo& policy);
  const schema::TypeTable& types() const { return *snapshot_->types; }

  // The policies that need a webhook of this type.
  Names Policies(bool mutating) const;
  // The policies for which the webhook was planned, also if that was for their earlier versions.
  // Where its path is ambiguous, the result may have more.
  Names PoliciesOf(const doc::Value& webhook) const;
  // The expressions of the policy's match conditions that its webhooks may have.
  Names ConditionsOf(const std::string& policy) const;
  // A text that changes with what the policy asks of its webhooks; empty if it needs none.
  std::string Fingerprint(const std::string& policy) const;

  // The list `webhooks` without the policies in `left_out`. Those in `as_stored` get only the
  // requests and settings that the webhooks of the configuration `stored` give them.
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

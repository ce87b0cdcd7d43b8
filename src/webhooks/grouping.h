#ifndef PORTCULLIS_WEBHOOKS_GROUPING_H_
#define PORTCULLIS_WEBHOOKS_GROUPING_H_

// Puts the policies of one phase of admission into few webhooks, in two steps:
//
// 1. A policy without a filter causes a call for each request of its rules anyway. One shared
//    webhook answers those requests for the other policies too.
// 2. For the remaining requests, policies share a webhook if failurePolicy, filter, timeout and
//    versions are equal. Only the rules of namespaced policies reach the configuration, and their
//    share of its size is bounded.
//
// A filter that a webhook cannot have is left to the engine, which checks it anyway. One thread.

#include <cstddef>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "schema/schema.h"
#include "webhooks/needs.h"
#include "webhooks/route.h"

namespace portcullis::webhooks {

// One webhook and the policies that it evaluates.
struct HookPlan {
  bool mutating = false;
  bool fails_open = false;
  std::vector<const PolicyNeed*> policies;
  RuleList rules;
  std::vector<match::Rule> skipped;  // what its wildcards leave to a shared webhook
  HookFilter filter;                 // valid in a webhook
  std::set<std::string> only_in;     // namespaces; empty: all
  std::set<std::string> not_in;
  std::string key;  // what sets it apart from the plain webhook of its failurePolicy, if anything
  bool is_shared = false;  // no other webhook of its phase gets its requests
  int phase = 0;

  int timeout_seconds = 0;
  bool reinvoke = false;                  // reinvocationPolicy: IfNeeded
  bool once = false;                      // see Route
  Route::Call call = Route::Call::kOnly;  // the same
  std::string revision = "0";             // the same

  bool records() const { return policies.front()->records; }
  bool TakesConfiguredConditions() const;  // some of its policies do
};

struct PlanOptions {
  int timeout_seconds = 10;     // of policies that name none
  bool split_by_kind = false;   // a denial must name the webhook that Kyverno would have
  bool has_conditions = false;  // Kyverno's ConfigMap has match conditions
};

// Whether some request may be sent to both.
bool MayMeet(const HookPlan& a, const HookPlan& b);

class Grouping {
 public:
  // Both are borrowed.
  Grouping(const PlanOptions& options, const schema::TypeTable& types)
      : options_(options), types_(types) {}

  // The webhook that the policy would have alone.
  HookPlan HookOf(const PolicyNeed& need, bool mutating);
  // The same for each policy, in order. The mutating policies of one kind in a namespace have one.
  std::vector<HookPlan> MutatingHooksOf(std::span<const PolicyNeed> needs);

  // These take the results of the above.
  std::vector<HookPlan> Validating(std::vector<HookPlan> hooks) const;
  // Each request meets the policies in their order.
  std::vector<HookPlan> Mutating(std::vector<HookPlan> hooks) const;
  // Each request meets one webhook. It fails closed only if it is shared.
  std::vector<HookPlan> Exclusive(std::vector<HookPlan> hooks) const;

 private:
  HookFilter Usable(HookFilter filter, std::span<const match::Rule> rules);
  // Whether there are configured conditions, and they must not apply to this webhook.
  bool EscapesConditions(const HookPlan& hook) const;
  bool IsGuest(const HookPlan& hook, const HookPlan& host) const;
  void Share(std::vector<HookPlan>& hooks, bool fails_open, std::vector<HookPlan>& out) const;
  void AddInOrder(HookPlan hook, std::vector<HookPlan>& out) const;
  void AddTenants(std::vector<HookPlan> hooks, std::vector<HookPlan>& out) const;

  const PlanOptions& options_;
  const schema::TypeTable& types_;
  MatchCache<RuleList> mutating_rules_, validating_rules_;  // the results of SingleRules
  std::set<std::string> filters_;
  std::size_t filter_bytes_ = 0;
};

// Whether a match condition has one of the names that are reserved for those that we add.
bool IsOurCondition(const doc::Value& condition);

// Whether the API server accepts the filter in a webhook.
bool IsValidFilter(const HookFilter& filter);

// The longest list of names in a path.
inline constexpr std::size_t kMaxNamesInPath = 4000;

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_GROUPING_H_

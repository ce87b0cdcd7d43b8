#ifndef PORTCULLIS_WEBHOOKS_GROUPING_H_
#define PORTCULLIS_WEBHOOKS_GROUPING_H_

// Groups the policies of one admission phase into a small number of webhooks. A *filter* is a
// policy's selectors and match conditions. A *tenant* is a namespace with namespaced policies.
// There are two steps:
//
// 1. A policy without a filter causes a call for each request of its rules anyway. One *shared*
//    webhook answers those requests for the other policies too, which are its *guests*.
// 2. For the remaining requests, policies share a webhook if failurePolicy, filter, timeout and
//    versions are equal. Of namespaced policies, only the rules go into the configuration, and
//    their share of its size is bounded.
//
// A filter that a webhook cannot have is left to the engine, which checks it anyway. Not
// thread-safe.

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
  // Requests that match this webhook's wildcards but go to a shared webhook. A match condition
  // excludes them.
  std::vector<match::Rule> skipped;
  HookFilter filter;              // selectors and conditions that a webhook may have
  std::set<std::string> only_in;  // the namespaces to select; if empty, all are selected
  std::set<std::string> not_in;
  // Describes how this webhook differs from the default one for its failurePolicy, if it does.
  // Plans with equal keys can be merged.
  std::string key;
  bool is_shared = false;  // true if no other webhook of its phase gets its requests
  int phase = 0;

  int timeout_seconds = 0;
  bool reinvoke = false;                  // reinvocationPolicy: IfNeeded
  bool once = false;                      // see Route::once
  Route::Call call = Route::Call::kOnly;  // see Route::call
  std::string revision = "0";             // see Route::revision

  bool records() const { return policies.front()->records; }
  // Returns true if the match conditions in Kyverno's ConfigMap apply to any of the policies.
  bool TakesConfiguredConditions() const;
};

struct PlanOptions {
  int timeout_seconds = 10;  // the timeout for policies that set none
  // True if each policy kind needs its own webhooks, so that a denial names the webhook that
  // Kyverno would name.
  bool split_by_kind = false;
  bool has_conditions = false;  // true if Kyverno's ConfigMap has match conditions
};

// Returns true if some request may be sent to both webhooks.
bool MayMeet(const HookPlan& a, const HookPlan& b);

class Grouping {
 public:
  // Both arguments must outlive this object.
  Grouping(const PlanOptions& options, const schema::TypeTable& types)
      : options_(options), types_(types) {}

  // Returns the webhook that the policy would have if it were the only policy.
  HookPlan HookOf(const PolicyNeed& need, bool mutating);
  // Returns HookOf for each mutating policy, in the order in which they run. The policies of one
  // kind in one namespace usually share a single webhook.
  std::vector<HookPlan> MutatingHooksOf(std::span<const PolicyNeed> needs);

  // Merges the validating webhooks of single policies, as HookOf returns them, into few webhooks.
  std::vector<HookPlan> Validating(std::vector<HookPlan> hooks) const;
  // Merges the results of MutatingHooksOf into few webhooks, so that each request still passes
  // through the policies in their order.
  std::vector<HookPlan> Mutating(std::vector<HookPlan> hooks) const;
  // Merges the webhooks so that each request reaches exactly one. Only a shared webhook among the
  // results fails closed.
  std::vector<HookPlan> Exclusive(std::vector<HookPlan> hooks) const;

 private:
  HookFilter Usable(HookFilter filter, std::span<const match::Rule> rules);
  // Returns true if Kyverno's ConfigMap has match conditions that must not apply to this webhook.
  bool EscapesConditions(const HookPlan& hook) const;
  bool IsGuest(const HookPlan& hook, const HookPlan& host) const;
  void Share(std::vector<HookPlan>& hooks, bool fails_open, std::vector<HookPlan>& out) const;
  void AddInOrder(HookPlan hook, std::vector<HookPlan>& out) const;
  void AddTenants(std::vector<HookPlan> hooks, std::vector<HookPlan>& out) const;

  const PlanOptions& options_;
  const schema::TypeTable& types_;
  // These cache the results of SingleRules.
  MatchCache<RuleList> mutating_rules_, validating_rules_;
  std::set<std::string> filters_;
  std::size_t filter_bytes_ = 0;
};

// Returns true if a match condition has a name that is reserved for the conditions that Portcullis
// adds.
bool IsOurCondition(const doc::Value& condition);

// Returns true if the filter can go into a webhook. The API server must accept its selectors and
// match conditions. It may have at most 48 conditions, which leaves room for those that Portcullis
// adds, and none may have a name that is reserved for those.
bool IsValidFilter(const HookFilter& filter);

// The maximum length in bytes of the list of policy names in a webhook's URL path.
inline constexpr std::size_t kMaxNamesInPath = 4000;

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_GROUPING_H_

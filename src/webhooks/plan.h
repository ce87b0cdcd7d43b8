#ifndef PORTCULLIS_WEBHOOKS_PLAN_H_
#define PORTCULLIS_WEBHOOKS_PLAN_H_

// Divides policies among webhooks, so that no policy can harm another:
//
// - Policies share a webhook only if failurePolicy, filter and timeout are equal. Validations that
// cannot deny get webhooks of their own, with failurePolicy Ignore.
// - A filter that a webhook cannot have is left to the engine, which checks it anyway.
// - Namespaced policies never share a webhook with cluster-wide ones. Only their rules reach the
// configuration, and their share of its size is bounded.
// - Mutating webhooks keep the engine's order, and do not make each other repeat a mutation.
//
// Pure functions.

#include <cstddef>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "schema/schema.h"
#include "webhooks/needs.h"

namespace portcullis::webhooks {

// One webhook and the policies that it evaluates.
struct HookPlan {
  bool mutating = false;
  bool fails_open = false;
  std::vector<const PolicyNeed*> policies;
  std::vector<match::Rule> rules;
  HookFilter filter;              // valid in a webhook
  std::set<std::string> tenants;  // the namespaces of its policies; empty: they are cluster-wide
  int timeout_seconds = 0;
  std::string key;  // what sets it apart from the plain webhook of its failurePolicy, if anything

  bool reinvoke = false;  // reinvocationPolicy: IfNeeded
  // Where one of our own webhooks would trigger that, a second webhook is reinvoked in its place
  // (second_call.h): everywhere, or in these namespaces.
  bool again = false;
  std::set<std::string> again_in;
  bool once = false;           // see Route
  std::string revision = "0";  // see Route

  bool records() const { return policies.front()->records; }
  bool is_classic() const { return policies.front()->policy->type->verb == policy::Verb::kRules; }
};

struct PlanOptions {
  int timeout_seconds = 10;  // of policies that name none
  bool split_by_kind = false;
};

// Mutating webhooks first, in the order in which they must be called. They borrow from `needs`.
std::vector<HookPlan> PlanHooks(std::span<const PolicyNeed> needs, const PlanOptions& options,
                                const schema::TypeTable& types);

// Sets the revisions. `attached` are the documents that change what policies do: exceptions and
// bindings.
void PinHooks(std::vector<HookPlan>& hooks, std::span<const doc::Value> attached);

// Whether a match condition has one of the names that are reserved for those that we add.
bool IsOurCondition(const doc::Value& condition);

// Whether the API server accepts the filter in a webhook.
bool IsValidFilter(const HookFilter& filter);

// The longest list of names in a path.
inline constexpr std::size_t kMaxNamesInPath = 4000;

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_PLAN_H_

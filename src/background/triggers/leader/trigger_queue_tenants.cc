// The part of TriggerQueue that keeps namespaced policies from occupying all jobs, so that one
// namespace (a *tenant*) cannot delay cluster-wide policies or other namespaces for long.

#include <algorithm>

#include "background/triggers/leader/trigger_queue.h"

namespace portcullis::background {

std::string TriggerQueue::TenantOf(const Item& item) {
  return item.rule->rule == nullptr ? "" : item.rule->rule->policy->info->ns;
}

TriggerQueue::Turn TriggerQueue::TakeTurn(const std::string& uid, const Work& work) {
  const auto is_of_tenant = [](const Item& item) { return !TenantOf(item).empty(); };
  const auto first = std::ranges::find_if(work.waiting, is_of_tenant);
  if (first == work.waiting.end() || queue_.ClaimForTenant(uid, TenantOf(*first)))
    return Turn::kAllRules;
  if (std::ranges::all_of(work.waiting, is_of_tenant)) {
    queue_.WaitForTenant(uid, TenantOf(*first));
    return Turn::kNone;
  }
  return Turn::kClusterRules;
}

bool TriggerQueue::TakeTurnToRetry(const std::string& uid, const Work& work) {
  const auto is_of_tenant = [](const Item& item) { return !TenantOf(item).empty(); };
  if (!std::ranges::all_of(work.failed, is_of_tenant)) return true;
  const std::string tenant = TenantOf(work.failed.front());
  if (retries_.ClaimForTenant(uid, tenant)) return true;
  retries_.WaitForTenant(uid, tenant);
  return false;
}

}  // namespace portcullis::background

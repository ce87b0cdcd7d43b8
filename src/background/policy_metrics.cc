#include "background/policy_metrics.h"

#include <utility>

namespace portcullis::background {

void PolicyMetrics::Follow(const Catalog& catalog) {
  const std::lock_guard lock(mutex_);
  std::map<PolicyKey, Totals> old = std::exchange(totals_, {});
  const auto keep = [&](const PolicyEntry& policy) {
    totals_[PolicyKey::Of(policy)] = old[PolicyKey::Of(policy)];
  };
  for (const TriggerRule& rule : catalog.rules()) keep(*rule.policy);
  for (const PolicyEntry& policy : catalog.policies()) {
    if (policy.type == RuleType::kDelete) keep(policy);
  }
}

void PolicyMetrics::Count(const PolicyEntry& policy, std::uint64_t writes, std::uint64_t errors) {
  if (writes == 0 && errors == 0) return;
  const std::lock_guard lock(mutex_);
  const auto found = totals_.find(PolicyKey::Of(policy));
  if (found == totals_.end()) return;
  found->second.writes += writes;
  found->second.errors += errors;
}

void PolicyMetrics::SetBacklog(std::map<PolicyKey, BacklogCounts> backlog) {
  const std::lock_guard lock(mutex_);
  backlog_ = std::move(backlog);
}

void PolicyMetrics::AddTo(telemetry::MetricsText& out) const {
  const std::lock_guard lock(mutex_);
  const auto add = [&](std::string_view name, std::string_view help,
                       std::uint64_t Totals::* total) {
    out.Begin(name, "counter", help);
    for (const auto& [key, totals] : totals_)
      out.Sample({{"kind", key.kind}, {"namespace", key.ns}, {"policy", key.name}},
                 static_cast<double>(totals.*total));
  };
  add("portcullis_controller_policy_writes_total",
      "Objects that a policy has created, updated or deleted, by kind, namespace and policy.",
      &Totals::writes);
  add("portcullis_controller_policy_errors_total",
      "Failures of a policy's background work, by kind, namespace and policy.", &Totals::errors);
  out.Begin("portcullis_controller_backlog", "gauge",
            "Unfinished work of generate and mutate-existing rules, by kind, namespace, policy and "
            "state. `portcullis triggers list` shows each entry and its reason.");
  for (const auto& [key, counts] : backlog_) {
    for (std::size_t i = 0; i < counts.size(); ++i) {
      out.Sample({{"kind", key.kind},
                  {"namespace", key.ns},
                  {"policy", key.name},
                  {"state", kBacklogStates[i]}},
                 static_cast<double>(counts[i]));
    }
  }
}

}  // namespace portcullis::background

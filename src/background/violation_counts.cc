#include "background/violation_counts.h"

#include <set>

namespace portcullis::background {

ViolationCounts::Token ViolationCounts::Count(std::span<const doc::Value> results) {
  std::set<Policy> failed;
  for (const doc::Value& result : results) {
    if (result.StringAt("result") == "fail")
      failed.emplace(result.StringAt("source"), result.StringAt("policy"));
  }
  if (failed.empty()) return nullptr;
  const std::lock_guard lock(mutex_);
  const auto [entry, is_new] = tokens_.try_emplace({failed.begin(), failed.end()});
  Token token = entry->second.lock();
  if (token == nullptr) entry->second = token = std::make_shared<char>();
  if (is_new) std::erase_if(tokens_, [](const auto& item) { return item.second.expired(); });
  return token;
}

void ViolationCounts::AddTo(telemetry::MetricsText& out) const {
  std::map<Policy, double> counts;
  {
    const std::lock_guard lock(mutex_);
    for (const auto& [policies, token] : tokens_) {
      if (token.expired()) continue;
      for (const Policy& policy : policies)
        counts[policy] += static_cast<double>(token.use_count());
    }
  }
  out.Begin("portcullis_controller_violations", "gauge",
            "Objects whose report has a failure, by source and policy. Only the leader has it.");
  for (const auto& [policy, count] : counts)
    out.Sample({{"source", policy.first}, {"policy", policy.second}}, count);
}

}  // namespace portcullis::background

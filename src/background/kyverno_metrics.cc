#include "background/kyverno_metrics.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>
#include <unordered_set>
#include <utility>

#include "background/policy_key.h"
#include "base/hash.h"

namespace portcullis::background {
namespace {

using telemetry::SeriesTable;

struct MetricNames {
  policy::Verb verb;
  std::string_view results;
  std::string_view duration;
};
constexpr std::array<MetricNames, 5> kKyvernoMetricNames = {{
    {policy::Verb::kRules, "kyverno_policy_results_total",
     "kyverno_policy_execution_duration_seconds"},
    {policy::Verb::kValidate, "kyverno_validating_policy_results_total",
     "kyverno_validating_policy_execution_duration_seconds"},
    {policy::Verb::kMutate, "kyverno_mutating_policy_results_total",
     "kyverno_mutating_policy_execution_duration_seconds"},
    {policy::Verb::kGenerate, "kyverno_generating_policy_results_total",
     "kyverno_generating_policy_execution_duration_seconds"},
    {policy::Verb::kVerifyImages, "kyverno_image_validating_policy_results_total",
     "kyverno_image_validating_policy_execution_duration_seconds"},
}};
constexpr std::string_view kRequestsMetric = "kyverno_admission_requests_total";
constexpr std::string_view kReviewDurationMetric = "kyverno_admission_review_duration_seconds";
constexpr std::string_view kRuleInfoMetric = "kyverno_policy_rule_info_total";
constexpr std::string_view kChangesMetric = "kyverno_policy_changes_total";

std::string_view BoolLabel(bool value) { return value ? "true" : "false"; }

std::string_view OperationLabel(match::Operation operation) {
  constexpr std::array<std::string_view, match::kOperationCount> kNames = {"create", "update",
                                                                           "delete", "connect"};
  return kNames[static_cast<std::size_t>(operation)];
}

std::string_view RuleTypeLabel(const PolicyEntry& policy, std::string_view rule) {
  constexpr std::array<std::string_view, 6> kNames = {"validate", "imageVerify", "mutate",
                                                      "mutate",   "generate",    "-"};
  return kNames[static_cast<std::size_t>(policy.TypeOf(rule).value_or(RuleType::kDelete))];
}

// The metric labels of a policy. Kyverno sets each label only for some policy kinds. For other
// kinds the label is empty here, and so is left out.
struct PolicyLabels {
  explicit PolicyLabels(const PolicyEntry& policy) : ns(policy.info->ns) {
    const policy::PolicyKind& kind = *policy.info->type;
    if (kind.verb != policy::Verb::kGenerate) background = BoolLabel(policy.allows_scans);
    if (kind.has_rules) {
      mode = policy.denies ? "enforce" : "audit";
      type = kind.namespaced ? "namespaced" : "cluster";
      if (!kind.namespaced) ns = "-";
    } else if (kind.validates()) {
      mode = policy.denies ? "Deny" : "Audit";
    }
  }

  std::string_view ns;
  std::string_view background;
  std::string_view mode;
  std::string_view type;
};

std::uint64_t MixedWith(std::uint64_t hash, std::uint64_t next) {
  return base::HashMix(hash ^ next, 0x9E3779B97F4A7C15ULL);
}

std::map<PolicyKey, const PolicyEntry*> ClassicPolicies(const Catalog* catalog) {
  std::map<PolicyKey, const PolicyEntry*> out;
  if (catalog == nullptr) return out;
  for (const PolicyEntry& policy : catalog->policies()) {
    if (policy.info->type->has_rules) out[PolicyKey::Of(policy)] = &policy;
  }
  return out;
}

void AddRuleInfo(const Catalog& catalog, telemetry::MetricsText& out) {
  std::set<std::string> written;  // without their namespace, the policies of tenants may look alike
  for (const engine::PolicySet::Member& member : catalog.snapshot().policies->families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      const PolicyEntry* policy = catalog.Find(member.set->info(i));
      if (policy == nullptr || !policy->info->type->has_rules) continue;
      const PolicyLabels of(*policy);
      for (const std::string_view rule : member.set->rule_names(i)) {
        const auto [labels, is_new] =
            written.insert(telemetry::LabelText({{"policy_background_mode", of.background},
                                                 {"policy_name", policy->info->name},
                                                 {"policy_type", of.type},
                                                 {"policy_validation_mode", of.mode},
                                                 {"rule_name", rule},
                                                 {"rule_type", RuleTypeLabel(*policy, rule)},
                                                 {"status_ready", "true"}}));
        if (is_new) out.Line("", *labels, 1);
      }
    }
  }
}

}  // namespace

bool HasKyvernoMetric(std::string_view name) {
  return name == kRequestsMetric || name == kReviewDurationMetric || name == kRuleInfoMetric ||
         name == kChangesMetric ||
         std::ranges::any_of(kKyvernoMetricNames, [name](const MetricNames& names) {
           return name == names.results || name == names.duration;
         });
}

void KyvernoMetrics::Follow(std::shared_ptr<const Catalog> catalog) {
  std::unordered_set<std::uint64_t> owners;
  for (const PolicyEntry& policy : catalog->policies()) {
    owners.insert(SeriesTable::HashOf(
        {{"policy_name", policy.info->name}, {"policy_namespace", PolicyLabels(policy).ns}}));
  }
  const auto after = ClassicPolicies(catalog.get());
  auto before = ClassicPolicies(catalog_.get());
  const std::lock_guard lock(mutex_);
  results_.KeepOwners(owners);
  durations_.KeepOwners(owners);
  recent_.fill({});
  for (const auto& [key, policy] : after) {
    const auto old = before.extract(key);
    if (old.empty() || old.mapped()->digest != policy->digest)
      CountChange(*policy, old.empty() ? "created" : "updated");
  }
  for (const auto& [key, policy] : before) CountChange(*policy, "deleted");
  catalog_.swap(catalog);
}

void KyvernoMetrics::CountChange(const PolicyEntry& policy, std::string_view change) {
  const PolicyLabels of(policy);
  changes_.Count({kChangesMetric,
                  {{"policy_background_mode", of.background},
                   {"policy_change_type", change},
                   {"policy_type", of.type},
                   {"policy_validation_mode", of.mode}},
                  {{"policy_name", policy.info->name}, {"policy_namespace", of.ns}},
                  {},
                  policy.info->type->namespaced});
}

void KyvernoMetrics::CountCall(const Catalog& catalog, const match::AdmissionRequest& request,
                               bool is_mutation, bool is_allowed, std::uint64_t nanoseconds,
                               std::span<const policy::ResultRow> rows,
                               std::span<const PolicyTime> times) {
  // The request for a Namespace has its name as the namespace, but the object has none.
  const Cause cause{request.kind.kind, request.operation, request.dry_run, false,
                    request.kind.kind == "Namespace" ? std::string_view() : request.ns};
  const telemetry::MetricsText::Labels call = {
      {"request_allowed", BoolLabel(is_allowed)},
      {"request_webhook",
       is_mutation ? "MutatingWebhookConfiguration" : "ValidatingWebhookConfiguration"},
      {"resource_request_operation", OperationLabel(request.operation)}};
  const telemetry::MetricsText::Labels kind = {{"resource_kind", cause.kind}};
  const std::lock_guard lock(mutex_);
  // Kyverno's chart asks to drop resource_namespace everywhere, but only its histograms do.
  requests_.Count({kRequestsMetric, call, {}, kind, false, {{"resource_namespace", request.ns}}});
  reviews_.Observe({kReviewDurationMetric, call, {}, kind}, nanoseconds);
  // An address stands for a policy only while `catalog_` keeps that policy alive.
  const bool is_followed =
      catalog_ != nullptr && catalog_->snapshot().policies == catalog.snapshot().policies;
  const std::uint64_t of_cause = MixedWith(MixedWith(base::kHashSeed, base::HashBytes(cause.ns)),
                                           std::uint64_t{base::HashBytes(cause.kind)} << 32U |
                                               static_cast<std::uint64_t>(cause.operation) << 1U |
                                               (cause.is_dry_run ? 1U : 0U));
  // `rows` and `times` are both in the order of evaluation. The rules of a policy share its time
  // equally.
  for (std::size_t first = 0, end = 0; first < rows.size(); first = end) {
    const policy::PolicyInfo* info = rows[first].policy;
    while (end < rows.size() && rows[end].policy == info) ++end;
    const std::size_t count = info->type->has_rules ? end - first : 1;
    std::uint64_t time = 0;
    if (const auto timed = std::ranges::find(times, info, &PolicyTime::policy);
        timed != times.end()) {
      time = timed->nanoseconds / count;
      times = {timed + 1, times.end()};
    }
    const std::uint64_t of_policy = MixedWith(of_cause, reinterpret_cast<std::uintptr_t>(info));
    for (const policy::ResultRow& row : rows.subspan(first, count)) {
      const std::uint64_t key = MixedWith(
          of_policy, std::uint64_t{base::HashBytes(row.rule)} << 32U |
                         static_cast<std::uint64_t>(row.outcome) << 1U | (time != 0 ? 1U : 0U));
      Recent passing;
      Recent& recent = is_followed ? recent_[key % recent_.size()] : passing;
      if (recent.key != key) {
        const PolicyEntry* policy = catalog.Find(*info);
        if (policy == nullptr) break;
        recent = {key, SeriesOf(*policy, row.rule, row.outcome, cause, time != 0)};
      }
      recent.series.Count(time);
    }
  }
}

void KyvernoMetrics::CountResult(const PolicyEntry& policy, std::string_view rule,
                                 policy::Outcome outcome, const Cause& cause,
                                 std::uint64_t nanoseconds) {
  const std::lock_guard lock(mutex_);
  SeriesOf(policy, rule, outcome, cause, nanoseconds != 0).Count(nanoseconds);
}

void KyvernoMetrics::ResultSeries::Count(std::uint64_t nanoseconds) const {
  if (results != nullptr) results->Count();
  if (durations != nullptr) durations->Observe(nanoseconds);
}

KyvernoMetrics::ResultSeries KyvernoMetrics::SeriesOf(const PolicyEntry& policy,
                                                      std::string_view rule,
                                                      policy::Outcome outcome, const Cause& cause,
                                                      bool is_timed) {
  const policy::PolicyKind& kind = *policy.info->type;
  const auto* names = std::ranges::find(kKyvernoMetricNames, kind.verb, &MetricNames::verb);
  if (kind.family == policy::Family::kNative || names == kKyvernoMetricNames.end()) return {};
  const PolicyLabels of(policy);
  const bool is_classic = kind.has_rules;
  const telemetry::MetricsText::Labels fixed = {
      {"dry_run", is_classic ? BoolLabel(cause.is_dry_run) : ""},
      {"policy_background_mode", of.background},
      {"policy_type", of.type},
      {"policy_validation_mode", of.mode},
      {is_classic ? "rule_execution_cause" : "execution_cause",
       cause.is_background ? "background_scan" : "admission_request"},
      {is_classic ? "rule_result" : "result", policy::OutcomeName(outcome)},
      {"rule_type", is_classic ? RuleTypeLabel(policy, rule) : ""}};
  if (!is_classic) rule = {};
  ResultSeries out;
  out.results = &results_.Find({names->results,
                                fixed,
                                {{"policy_name", policy.info->name}, {"policy_namespace", of.ns}},
                                {{"resource_kind", cause.kind},
                                 {"resource_request_operation", OperationLabel(cause.operation)},
                                 {"rule_name", rule}},
                                kind.namespaced,
                                {{"resource_namespace", cause.ns}}});
  if (!is_timed) return out;
  out.durations =
      &durations_.Find({names->duration,
                        fixed,
                        {{"policy_name", policy.info->name}, {"policy_namespace", of.ns}},
                        {{"resource_kind", cause.kind}, {"rule_name", rule}},
                        kind.namespaced});
  return out;
}

void KyvernoMetrics::AddTo(telemetry::MetricsText& out) const {
  std::unique_lock lock(mutex_);
  out.Begin(kRequestsMetric, "counter", "Calls of the webhooks.");
  requests_.AddCounts(kRequestsMetric, out);
  out.Begin(kReviewDurationMetric, "histogram", "Time to answer a call.");
  reviews_.AddHistograms(kReviewDurationMetric, out);
  for (const MetricNames& names : kKyvernoMetricNames) {
    out.Begin(names.results, "counter", "Results of policies and their rules.");
    results_.AddCounts(names.results, out);
    out.Begin(names.duration, "histogram", "Evaluation time for each result.");
    durations_.AddHistograms(names.duration, out);
  }
  out.Begin(kChangesMetric, "counter", "Classic policies that were created, updated or deleted.");
  changes_.AddCounts(kChangesMetric, out);
  const std::shared_ptr<const Catalog> catalog = catalog_;
  lock.unlock();
  out.Begin(kRuleInfoMetric, "gauge", "The rules of the classic policies in force.");
  if (catalog != nullptr) AddRuleInfo(*catalog, out);
}

}  // namespace portcullis::background

#include "migrate/object_checks.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "analysis/effects.h"
#include "background/cluster/objects.h"
#include "base/join.h"
#include "migrate/policy_findings.h"
#include "migrate/sleeping_findings.h"

namespace portcullis::migrate {
namespace {

using background::ApiResource;
using background::PolicyEntry;
using policy::Outcome;

// Reduces outcomes to "error", "fail" or "pass". The last stands for all outcomes that admit an
// object without a violation.
std::string VerdictOf(const std::set<std::string>& outcomes) {
  if (outcomes.contains("error")) return "error";
  return outcomes.contains("fail") || outcomes.contains("warn") ? "fail" : "pass";
}

std::string OutcomesText(const std::set<std::string>& outcomes) {
  return outcomes.empty() ? "no result" : base::Join(outcomes, ",");
}

std::int64_t ChangedAt(const Value& object) {
  return std::max(background::CreationOf(object).seconds,
                  background::LastWriteOf(object).by_anyone);
}

}  // namespace

std::string ComparedShare::Describe() const {
  return std::to_string(compared) + " of " + std::to_string(compared + uncompared) +
         " results and " + std::to_string(compared_policies) + " of " + std::to_string(policies) +
         " policies";
}

ObjectChecks::ObjectChecks(const Survey& survey, bool has_registry, Findings& findings)
    : survey_(survey),
      has_registry_(has_registry),
      findings_(findings),
      evaluator_(survey.client, *survey.view, background::Evaluator::Use::kReport) {
  for (const PolicyEntry& policy : survey.catalog().policies()) {
    if (Needs(policy)) mutations_[&policy];
  }
}

bool ObjectChecks::Needs(const PolicyEntry& policy) {
  return policy.Has(policy::RuleType::kMutate) && !policy.info->background_only &&
         policy.info->type->family != policy::Family::kNative;
}

base::Result<void> ObjectChecks::AddObject(const ApiResource& resource, const Value& object,
                                           std::span<const background::Finding> scanned) {
  resource_ = &resource;
  is_exempt_.reset();
  for (const background::Finding& finding : scanned) {
    if (finding.outcome == Outcome::kSkip) continue;
    // The documented differences of mutations are about Pod controllers, so the best example for a
    // mutation is a controller that it would change.
    const bool is_best = finding.type != policy::RuleType::kMutate ||
                         (resource.kind != "Pod" && finding.outcome != Outcome::kPass);
    const auto known = is_example_final_.find(finding.policy);
    if ((known != is_example_final_.end() && (known->second || !is_best)) || IsExempt(object))
      continue;
    is_example_final_[finding.policy] = is_best;
    examples_[finding.policy->Describe()] = Describe(object);
  }
  if (!survey_.sleeping.all().empty() && !IsExempt(object))
    PC_TRY(TrySleepingPolicies(survey_, evaluator_, background::RequestFor(resource, object),
                               findings_));
  return mutations_.empty() ? base::Result<void>() : CheckMutations(resource, object);
}

bool ObjectChecks::IsExempt(const Value& object) {
  if (!is_exempt_)
    is_exempt_ = evaluator_.IsExempt(background::RequestFor(*resource_, object)).value_or(false);
  return *is_exempt_;
}

base::Result<Value> ObjectChecks::Mutate(const PolicyEntry& policy, const ApiResource& resource,
                                         const Value& object, base::Arena& arena) {
  engine::Options options;
  options.part = engine::Part::kMutation;
  options.reinvoke = false;
  options.only = [&](const policy::PolicyInfo& info) { return &info == policy.info; };
  PC_ASSIGN(const engine::Answer answer,
            evaluator_.Evaluate(background::RequestFor(resource, object), options));
  return answer.allowed && answer.mutated ? doc::DeepCopy(arena, answer.object) : object;
}

base::Result<void> ObjectChecks::CheckMutations(const ApiResource& resource, const Value& object) {
  constexpr std::size_t kMaxTries = 5;
  const auto is_open = [&](const policy::PolicyInfo& info) {
    const auto found = mutations_.find(survey_.catalog().Find(info));
    return found != mutations_.end() && !found->second.repeats && found->second.tries < kMaxTries;
  };
  // One evaluation finds the policies that change this object.
  engine::Options options;
  options.purpose = policy::Purpose::kReport;
  options.part = engine::Part::kMutation;
  options.reinvoke = false;
  options.only = is_open;
  const match::AdmissionRequest request = background::RequestFor(resource, object);
  PC_ASSIGN(const engine::Answer answer, evaluator_.Evaluate(request, options));
  if (!answer.mutated) return {};
  std::set<const PolicyEntry*> applied;
  for (const policy::ResultRow& row : answer.rows) {
    if (row.outcome == Outcome::kPass && is_open(*row.policy))
      applied.insert(survey_.catalog().Find(*row.policy));
  }
  if (IsExempt(object)) return {};
  for (const PolicyEntry* policy : applied) {
    base::Arena arena;
    base::Result<Value> last = object;
    const analysis::Settled settled = analysis::Settle(object, 2, [&](const Value& given, int) {
      last = Mutate(*policy, resource, given, arena);
      return last.value_or(given);
    });
    if (!last.ok()) return last.error();
    if (settled.before.is_null()) continue;
    Mutation& mutation = mutations_[policy];
    ++mutation.tries;
    mutation.repeats = !settled.is_at_rest;
    examples_.try_emplace(policy->Describe(), Describe(object));
    if (mutation.repeats)
      findings_.Attention(
          "not-idempotent", policy->Describe(),
          "it changes an object every time it runs. " + std::string(kRepeatedChange),
          Describe(object));
  }
  return {};
}

std::int64_t ObjectChecks::LastChangeOf(const PolicyEntry& policy) {
  const auto [known, is_new] = changes_.try_emplace(&policy);
  if (is_new) {
    // The loaded policy lacks its managedFields.
    base::Arena arena;
    const auto stored = background::CurrentPolicy(survey_.client, policy, arena);
    known->second =
        ChangedAt(stored.ok() && !stored->is_null() ? *stored : survey_.DocumentOf(policy));
  }
  return known->second;
}

bool ObjectChecks::IsResultExpected(const ReportComparison::Difference& difference,
                                    std::int64_t changed) {
  const Program reports = survey_.kyverno.ProgramOf(Component::kReports);
  if (!survey_.controllers.reports || !reports.Switch("backgroundScan", true)) return false;
  const auto [may_list, is_new] = may_list_.try_emplace(resource_->name());
  if (is_new)
    may_list->second =
        survey_.grants.Allows(Component::kReports, {"list", resource_->group, resource_->plural});
  constexpr std::int64_t kScanDelaySeconds = 300;
  return may_list->second && (difference.time_seconds > changed ||
                              survey_.client.NowSeconds() - changed > kScanDelaySeconds);
}

bool ObjectChecks::RunsInKyverno(const PolicyEntry& policy) const {
  return policy.info->type->family != policy::Family::kNative &&
         !survey_.sleeping.Has(policy.Describe());
}

void ObjectChecks::Count(const PolicyEntry& policy, bool is_compared) {
  if (!RunsInKyverno(policy)) return;
  ++(is_compared ? coverage_.compared : coverage_.uncompared);
  if (is_compared) compared_.insert(&policy);
}

bool ObjectChecks::Judge(const ReportComparison::Difference& difference) {
  const PolicyEntry* policy = difference.policy;
  if (policy == nullptr || difference.object.is_null() || !RunsInKyverno(*policy)) return false;
  // Results for objects that admission never sees change no verdict.
  if (difference.reported.empty() &&
      (!background::IsStored(*difference.ours.begin(), survey_.tuning) ||
       IsExempt(difference.object)))
    return false;
  if (VerdictOf(difference.reported) == VerdictOf(difference.ours)) {
    Count(*policy, !difference.reported.empty() && !difference.ours.empty());
    return false;
  }
  const bool differs = IsComparable(difference);
  Count(*policy, differs);
  if (!differs) return false;
  const std::string& rule = difference.check.rule;
  findings_.Attention("result-differs", policy->Describe() + (rule.empty() ? "" : ", rule " + rule),
                      "Kyverno reports " + OutcomesText(difference.reported) +
                          ", and Portcullis finds " + OutcomesText(difference.ours) +
                          "; scan --compare-reports shows the messages",
                      difference.subject.Describe());
  return true;
}

bool ObjectChecks::IsComparable(const ReportComparison::Difference& difference) {
  const PolicyEntry& policy = *difference.policy;
  const std::int64_t changed = std::max(ChangedAt(difference.object), LastChangeOf(policy));
  if (difference.reported.empty() && !IsResultExpected(difference, changed)) return false;
  if (!difference.reported.empty() && difference.time_seconds != 0 &&
      difference.time_seconds < changed) {
    findings_.Note("report-outdated", "Reports",
                   "these have another result, but it is older than the object or its policy. Plan "
                   "again after Kyverno's next scan",
                   difference.subject.Describe());
    return false;
  }
  const analysis::Outside uses = analysis::OutsideOf(survey_.DocumentOf(policy));
  if ((uses.images && !has_registry_) || (uses.http && difference.ours.contains("error"))) {
    findings_.Note("not-compared", policy.Describe(),
                   "its results were not compared, because they need --registry or --allow-http");
    return false;
  }
  return true;
}

void ObjectChecks::AddCoverageFindings(const ReportComparison& comparison) {
  for (const PolicyEntry& policy : survey_.catalog().policies()) {
    const bool checks =
        policy.Has(policy::RuleType::kValidate) || policy.Has(policy::RuleType::kVerifyImages);
    if (!RunsInKyverno(policy) || comparison.IsHandedOver(policy) || !(checks || Needs(policy)))
      continue;
    ++coverage_.policies;
    if (compared_.contains(&policy)) {
      ++coverage_.compared_policies;
    } else {
      findings_.Note("not-compared", "Policies",
                     "no result of these could be compared, so only observing shows whether they "
                     "decide as in Kyverno",
                     policy.Describe());
    }
  }
  if (coverage_.compared >= coverage_.uncompared &&
      2 * coverage_.compared_policies >= coverage_.policies)
    return;
  findings_.Attention(
      "little-compared", "Reports",
      "the comparison covers " + coverage_.Describe() +
          ", so it can miss other verdicts. Plan again after Kyverno's next background scan. If "
          "its policies or settings allow none, observe for longer before the cut-over");
}

void ObjectChecks::Finish(const ReportComparison& comparison) {
  AddCoverageFindings(comparison);
  for (const PolicyEntry& policy : survey_.catalog().policies()) {
    const auto mutation = mutations_.find(&policy);
    const bool is_untried = mutation != mutations_.end() && mutation->second.tries == 0;
    if (is_untried || policy.Has(policy::RuleType::kMutateExisting))
      FindBlindPatches(survey_.DocumentOf(policy), findings_);
  }
}

}  // namespace portcullis::migrate

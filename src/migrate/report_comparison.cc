#include "migrate/report_comparison.h"

#include <algorithm>

#include "autogen/skips.h"
#include "controllers/native/translate.h"
#include "doc/accessors.h"
#include "migrate/reading.h"

namespace portcullis::migrate {

ReportComparison::ReportComparison(const background::Catalog& catalog, Options options)
    : catalog_(catalog), options_(std::move(options)) {
  std::map<std::string, const background::PolicyEntry*> native;
  for (const background::PolicyEntry& policy : catalog.policies()) {
    if (policy.info->type->family == policy::Family::kNative) native[policy.info->name] = &policy;
  }
  for (const background::PolicyEntry& policy : catalog.policies()) {
    const auto found = native.find(controllers::NativeName(policy.info->kind, policy.info->name));
    if (found == native.end()) continue;
    handed_over_.insert({&policy, found->second});
    generated_.emplace(found->second->info->type->source, found->first);
  }
}

void ReportComparison::AddReport(const Value& report) {
  const Value scope = MapAt(report, "scope");
  StoredReport* stored = nullptr;
  for (const Value& result : doc::Items(report, "results")) {
    // Reports of a whole namespace name the objects in each result.
    for (const Value& object :
         scope.size() != 0 ? std::span(&scope, 1) : doc::Items(result, "resources")) {
      if (!options_.selects(object.StringAt("namespace"), object.StringAt("name"))) continue;
      const std::optional<std::uint32_t> number = NumberOf(result);
      if (!number) {
        ++ignored_;
        continue;
      }
      if (stored == nullptr || scope.size() == 0) {
        const auto field = [&](std::string_view name) {
          return std::string(object.StringAt(name));
        };
        background::Subject subject{field("apiVersion"), field("kind"), field("namespace"),
                                    field("name"), field("uid")};
        stored = &stored_[subject.uid.empty() ? subject.Describe() : subject.uid];
        stored->subject = std::move(subject);
        if (scope.size() != 0) stored->results.reserve(doc::Items(report, "results").size());
      }
      const std::int64_t time = doc::IntegerAt(result, {"timestamp", "seconds"});
      stored->results.push_back({*number, static_cast<std::uint32_t>(time)});
    }
  }
}

std::optional<std::uint32_t> ReportComparison::NumberOf(const Value& result) {
  std::string key;
  for (const std::string_view field : {"source", "policy", "rule", "result"})
    key.append(result.StringAt(field)).push_back('\0');
  const auto [place, is_new] = numbers_.try_emplace(std::move(key));
  if (!is_new) return place->second;
  if (std::optional<Check> check = ComparableCheck(result)) {
    place->second = static_cast<std::uint32_t>(results_.size());
    results_.emplace_back(std::move(*check), result.StringAt("result"));
  }
  return place->second;
}

// Returns nullopt for the results of other tools, and for those that only an admission request
// produces.
std::optional<ReportComparison::Check> ReportComparison::ComparableCheck(
    const Value& result) const {
  Check check{std::string(result.StringAt("source", "kyverno")),
              std::string(result.StringAt("policy")), std::string(result.StringAt("rule"))};
  const background::PolicyEntry* policy = catalog_.FindReported(check.source, check.policy);
  if (policy == nullptr) {
    const bool is_ours =
        std::ranges::count(policy::PolicyKinds(), check.source, &policy::PolicyKind::source) != 0;
    return is_ours && options_.has_all_policies &&
                   !generated_.contains({check.source, check.policy})
               ? std::optional(check)
               : std::nullopt;
  }
  if (const auto type = policy->TypeOf(check.rule);
      type && !(policy->Scans(*type) && IsReported(*policy, *type, options_.tuning)))
    return std::nullopt;
  if (!policy->info->type->has_rules) check.rule.clear();
  return check;
}

ReportComparison::StoredReport ReportComparison::TakeReport(const Value& object) {
  StoredReport out{background::Subject::Of(object), {}};
  for (const std::string& key : {out.subject.Describe(), out.subject.uid}) {
    if (const auto node = stored_.extract(key))
      out.results.insert(out.results.end(), node.mapped().results.begin(),
                         node.mapped().results.end());
  }
  return out;
}

void ReportComparison::AddObject(const Value& object,
                                 std::span<const background::Finding> findings) {
  Compare(TakeReport(object), object, findings);
}

void ReportComparison::Finish() {
  for (const auto& [key, stored] : stored_) Compare(stored, {}, {});
  stored_.clear();
}

// Returns true for a difference that is expected, and so is not reported.
bool ReportComparison::IsNoise(const Difference& difference) const {
  if (difference.policy == nullptr) return false;
  const auto is_skip = [](const std::set<std::string>& outcomes) {
    return outcomes.size() == 1 && outcomes.contains("skip");
  };
  // Kyverno stops reporting a policy once it has generated a native one from it.
  if (difference.reported.empty())
    return is_skip(difference.ours) || IsHandedOver(*difference.policy);
  // Neither engine applied the rule, or Portcullis applies it to the owner and the Pods instead.
  const std::string& rule = difference.check.rule;
  return difference.ours.empty() &&
         (is_skip(difference.reported) ||
          ((rule.empty() || rule.starts_with("autogen-")) &&
           difference.subject.kind == "ReplicaSet" && autogen::HasController(difference.object)));
}

void ReportComparison::Compare(const StoredReport& stored, const Value& object,
                               std::span<const background::Finding> findings) {
  struct Sides {
    std::set<std::string> reported;
    std::set<std::string> ours;
    std::string_view message;
    std::int64_t time_seconds = 0;
    const background::PolicyEntry* policy = nullptr;  // the policy of our own result
  };
  std::map<Check, Sides> checks;
  std::int64_t newest = 0;
  for (const StoredResult& result : stored.results) {
    const auto& [check, outcome] = results_[result.number];
    Sides& sides = checks[check];
    sides.reported.insert(outcome);
    sides.time_seconds = result.time_seconds;
    newest = std::max(newest, sides.time_seconds);
  }
  for (const background::Finding& finding : findings) {
    const policy::PolicyKind& kind = *finding.policy->info->type;
    Sides& sides = checks[{std::string(kind.source), finding.policy->Name(),
                           kind.has_rules ? finding.rule : ""}];
    sides.ours.emplace(policy::OutcomeName(finding.outcome));
    sides.message = finding.message;
    sides.policy = finding.policy;
  }
  for (const auto& [check, sides] : checks) {
    if (sides.reported == sides.ours) {
      ++equal_;
      if (options_.agrees) options_.agrees(*sides.policy);
      continue;
    }
    const background::PolicyEntry* policy = catalog_.FindReported(check.source, check.policy);
    std::string_view message = "the rule gives no result for this object";
    if (!sides.ours.empty()) {
      message = sides.message;
    } else if (policy == nullptr) {
      message = "the policy is not loaded, or has reporting turned off";
    } else if (object.is_null()) {
      message = "the object no longer exists, or no policy matches its kind";
    }
    const Difference difference{stored.subject,
                                object,
                                check,
                                policy,
                                sides.reported,
                                sides.ours,
                                std::string(message),
                                sides.reported.empty() ? newest : sides.time_seconds};
    ++(!IsNoise(difference) && options_.differs(difference) ? different_ : ignored_);
  }
}

}  // namespace portcullis::migrate

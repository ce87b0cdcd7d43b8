// Evaluates policies on a stored object for a background scan, and turns the outcomes into entries
// of a PolicyReport's `results`.

#include "background/reports/results.h"

#include <algorithm>
#include <array>
#include <utility>

#include "background/cluster/objects.h"
#include "base/shorten.h"
#include "json/json.h"
#include "policy/common/reported_rule.h"

namespace portcullis::background {

using doc::Value;
using policy::Outcome;

Subject Subject::Of(const Value& object) {
  return {std::string(object.StringAt("apiVersion")), std::string(object.StringAt("kind")),
          std::string(MetadataField(object, "namespace")),
          std::string(MetadataField(object, "name")), std::string(MetadataField(object, "uid"))};
}

Subject Subject::Of(const PolicyEntry& policy) {
  const policy::PolicyInfo& info = *policy.info;
  // These are the API versions that Kyverno's events name.
  const std::string version = info.type->has_rules ? "kyverno.io/v1"
                              : info.type->family == policy::Family::kKyvernoCel
                                  ? "policies.kyverno.io/v1beta1"
                                  : policy.api_version;
  return {version, info.kind, info.ns, info.name, policy.uid};
}

Value Subject::ToValue(base::Arena& arena) const {
  return MapWithoutUnset(arena, {{"apiVersion", api_version},
                                 {"kind", kind},
                                 {"namespace", ns},
                                 {"name", name},
                                 {"uid", uid}});
}

Finding Finding::Of(const PolicyEntry& policy, const policy::ResultRow& row,
                    const input::SecretMask& secrets) {
  // Texts are cut to this length, so that one policy cannot make a report too large for the others.
  constexpr std::size_t kMaxText = 8192;
  Finding out;
  out.policy = &policy;
  out.type = policy.TypeOf(row.rule).value_or(RuleType::kValidate);
  out.rule = row.rule;
  out.outcome = row.outcome;
  // Mutations have no failure action, so their failurePolicy alone decides.
  const bool fails_open = policy.info->fails_open;
  out.is_enforced =
      out.type == RuleType::kMutate
          ? !fails_open
          : policy::Refuses(row.action) && (row.outcome != Outcome::kError || !fails_open);
  out.message = base::Shortened(secrets.Masked(std::string(row.message)), kMaxText);
  std::size_t size = 0;
  for (const auto& [key, value] : row.properties) {
    std::string text = base::Shortened(secrets.Masked(std::string(value)), kMaxText);
    size += key.size() + text.size();
    if (size <= 2 * kMaxText || key == "process")
      out.properties[std::string(key)] = std::move(text);
  }
  std::string names;
  for (const std::string_view key : row.exceptions) {
    out.exceptions.emplace_back(key);
    names.append(names.empty() ? "" : ",").append(key.substr(key.find('/') + 1));
  }
  if (!names.empty()) out.properties["exceptions"] = names;
  if (policy.info->type->family == policy::Family::kNative) {
    out.rule = policy.info->name;
    out.properties["process"] = "background scan";
    if (!row.binding.empty())
      out.properties[out.type == RuleType::kMutate ? "mapBinding" : "binding"] = row.binding;
  }
  return out;
}

Value Finding::ToValue(base::Arena& arena) const {
  const policy::PolicyInfo& info = *policy->info;
  doc::MapBuilder pairs;
  for (const auto& [key, value] : properties) pairs.Set(key, Value::String(value));
  // The CRD rejects a report with any other severity.
  constexpr std::string_view kSeverities[] = {"critical", "high", "medium", "low", "info"};
  const std::string_view severity =
      std::ranges::count(kSeverities, info.severity) != 0 ? info.severity : std::string_view();
  return MapWithoutUnset(arena,
                         {{"source", info.type->source},
                          {"policy", policy->Name()},
                          {"rule", policy::ReportedRule(info, rule, outcome)},
                          {"result", policy::OutcomeName(outcome)},
                          {"message", message},
                          {"scored", info.scored ? Value::Bool(true) : Value()},
                          {"category", base::Shortened(info.category, 1024)},
                          {"severity", severity},
                          {"properties", properties.empty() ? Value() : pairs.Build(arena)}});
}

bool IsReported(const PolicyEntry& policy, RuleType type, const controllers::Tuning& tuning) {
  constexpr std::string_view kTypeNames[] = {"validate",       "imageVerify", "mutate",
                                             "mutateExisting", "generate",    "delete"};
  const std::vector<std::string>& types = tuning.report_rule_types;
  if (policy.info->type->family == policy::Family::kNative && type == RuleType::kMutate &&
      !tuning.reports_native_mutations)
    return false;
  return policy.is_reported &&
         (types.empty() ||
          std::ranges::count(types, kTypeNames[static_cast<std::size_t>(type)]) != 0);
}

bool IsStored(std::string_view outcome, const controllers::Tuning& tuning) {
  return tuning.report_results.empty() || std::ranges::count(tuning.report_results, outcome) != 0;
}

namespace {

bool ScansType(const PolicyEntry& policy, RuleType type, const controllers::Tuning& tuning) {
  return policy.Scans(type) && policy.Has(type) && IsReported(policy, type, tuning);
}

// Returns true for mutations and classic image rules. A scan evaluates them in the mutating phase,
// one policy at a time, so that each sees the stored object.
bool IsScannedAlone(const PolicyEntry& policy, RuleType type) {
  return type == RuleType::kMutate ||
         (type == RuleType::kVerifyImages && policy.info->type->has_rules);
}

// Evaluates one policy's mutating phase on a stored object, and appends the results to `out`.
base::Result<void> ScanAlone(Evaluator& evaluator, const PolicyEntry& policy,
                             match::AdmissionRequest request, std::vector<Finding>& out) {
  engine::Options options;
  options.purpose = policy::Purpose::kReport;
  options.part = engine::Part::kMutation;
  options.reinvoke = false;
  options.only = [&](const policy::PolicyInfo& info) { return &info == policy.info; };
  PC_ASSIGN(const engine::Answer answer, evaluator.Evaluate(request, options));
  for (const policy::ResultRow& row : answer.rows) {
    Finding finding = Finding::Of(policy, row, evaluator.secrets());
    if (!policy.Scans(finding.type)) continue;
    if (finding.type == RuleType::kMutate && row.exceptions.empty()) {
      // A native policy skips an object that it would not change.
      if (row.outcome == Outcome::kSkip && policy.info->type->family == policy::Family::kNative &&
          row.object.is_map()) {
        finding.outcome = Outcome::kPass;
        finding.message = "mutation is successfully applied";
      }
      if (finding.outcome == Outcome::kSkip && policy.info->type->family == policy::Family::kNative)
        continue;
      if (row.outcome == Outcome::kPass && answer.mutated) {
        finding.outcome = policy.info->scored ? Outcome::kFail : Outcome::kWarn;
        finding.message = "mutation is not applied";
        finding.is_unapplied = true;
      }
    }
    out.push_back(std::move(finding));
  }
  return {};
}

}  // namespace

bool IsScanned(const PolicyEntry& policy, const controllers::Tuning& tuning) {
  return ScansType(policy, RuleType::kValidate, tuning) ||
         ScansType(policy, RuleType::kVerifyImages, tuning) ||
         ScansType(policy, RuleType::kMutate, tuning);
}

base::Result<void> ScanObject(Evaluator& evaluator, const controllers::Tuning& tuning,
                              const ApiResource& resource, const Value& object,
                              std::vector<Finding>& out) {
  const Catalog& catalog = *evaluator.view().catalog;
  const match::AdmissionRequest request = RequestFor(resource, object);
  engine::Options options;
  options.purpose = policy::Purpose::kReport;
  options.part = engine::Part::kValidation;
  options.only = [&](const policy::PolicyInfo& info) {
    const PolicyEntry* policy = catalog.Find(info);
    return policy != nullptr && IsScanned(*policy, tuning);
  };
  PC_ASSIGN(const engine::Answer answer, evaluator.Evaluate(request, options));
  for (const policy::ResultRow& row : answer.rows) {
    const PolicyEntry* entry = catalog.Find(*row.policy);
    PC_CHECK(entry != nullptr);  // the answer comes from the snapshot of this catalog
    const PolicyEntry& policy = *entry;
    // As in Kyverno, a ValidatingPolicy has no result where its match conditions do not hold.
    const policy::PolicyKind& kind = *policy.info->type;
    if (kind.family == policy::Family::kKyvernoCel && kind.verb == policy::Verb::kValidate &&
        row.outcome == Outcome::kSkip && row.exceptions.empty())
      continue;
    Finding finding = Finding::Of(policy, row, evaluator.secrets());
    if (IsReported(policy, finding.type, tuning) && !IsScannedAlone(policy, finding.type))
      out.push_back(std::move(finding));
  }
  const auto scan_alone = [&](std::string_view ns) -> base::Result<void> {
    for (const PolicyEntry* policy : catalog.PoliciesIn(ns)) {
      const RuleType type =
          policy->info->type->has_rules ? RuleType::kVerifyImages : RuleType::kMutate;
      if (ScansType(*policy, type, tuning)) PC_TRY(ScanAlone(evaluator, *policy, request, out));
    }
    return {};
  };
  PC_TRY(scan_alone(""));
  if (!request.ns.empty()) PC_TRY(scan_alone(request.ns));
  return {};
}

bool HasAdmissionOnlyChecks(const PolicyEntry& policy, const controllers::Tuning& tuning) {
  return std::ranges::any_of(
      std::array{RuleType::kValidate, RuleType::kVerifyImages}, [&](RuleType type) {
        return policy.Has(type) && !policy.Scans(type) && IsReported(policy, type, tuning);
      });
}

base::Result<bool> IsInScope(Evaluator& evaluator, const PolicyEntry& policy, const Value& result,
                             const ApiResource& resource, const Value& object) {
  static constexpr policy::Reconciling kMatchOnly{.match_only = true};
  engine::Options options;
  options.purpose = policy::Purpose::kReport;
  options.part = engine::Part::kValidation;
  options.reconciling = &kMatchOnly;
  options.only = [&](const policy::PolicyInfo& info) { return &info == policy.info; };
  // A condition on the user or the old object may have held at admission, although it does not hold
  // for the stored object.
  const bool skip_counts = result.StringAt("result") == "skip" || policy.info->reads.requester ||
                           policy.info->reads.old_object;
  const auto is_match = [&](const policy::ResultRow& row) {
    return (!policy.info->type->has_rules || row.rule == result.StringAt("rule")) &&
           (skip_counts || row.outcome != Outcome::kSkip);
  };
  for (const match::Operation operation : {match::Operation::kCreate, match::Operation::kUpdate}) {
    PC_ASSIGN(const engine::Answer answer,
              evaluator.Evaluate(RequestFor(resource, object, operation), options));
    if (std::ranges::any_of(answer.rows, is_match)) return true;
  }
  return false;
}

std::uint64_t ResultsDigest(std::span<const Value> results) {
  const auto hash = [](const auto& self, const Value& value) -> std::uint64_t {
    if (value.is_string()) return std::hash<std::string_view>()(value.as_string());
    if (!value.is_map()) return std::hash<std::string>()(json::ToString(value));
    std::uint64_t sum = 0;
    for (const auto& [key, field] : value.as_map()) {
      if (key.as_string() != "timestamp" || !field.is_map())
        sum += base::HashMix(self(self, key), self(self, field) + 1);
    }
    return base::HashMix(sum, 0x9E3779B97F4A7C15);
  };
  std::uint64_t out = 0;
  for (const Value& result : results) out += hash(hash, result);
  return out;
}

}  // namespace portcullis::background

// Brings one object's PolicyReport up to date: it merges the results of a scan with those from
// admission ("observations"), and then creates, updates or deletes the report.

#include "background/reports/report_sync.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <map>
#include <string_view>
#include <tuple>
#include <utility>

#include "background/cluster/objects.h"
#include "background/kyverno_metrics.h"
#include "json/json.h"

namespace portcullis::background {
namespace {

using doc::Value;

auto ResultKey(const Value& result) {
  return std::tuple(result.StringAt("policy"), result.StringAt("rule"), result.StringAt("source"));
}

// Returns true if `observed` replaces `result`. Rule names are compared only if `is_of_rule` is
// set, because a CEL policy uses other rule names for exceptions and errors.
bool Replaces(const Value& observed, bool is_of_rule, const Value& result) {
  const auto is_same = [&](std::string_view field) {
    return result.StringAt(field) == observed.StringAt(field);
  };
  return is_same("source") && is_same("policy") && (!is_of_rule || is_same("rule"));
}

Value ReportOf(const ObjectRef& ref, const Value& stored, const Value& object,
               std::span<const Value> results, base::Arena& arena) {
  doc::MapBuilder summary;
  for (const std::string_view outcome : {"pass", "fail", "warn", "error", "skip"}) {
    summary.Set(outcome, Value::Int(std::ranges::count_if(results, [outcome](const Value& result) {
                  return result.StringAt("result") == outcome;
                })));
  }
  const Value scope = Subject::Of(object).ToValue(arena);
  const Value owner = doc::WithoutEntry(arena, scope, "namespace");
  const Value metadata = MapWithoutUnset(
      arena, {{"name", ref.name},
              {"namespace", ref.ns},
              {"labels",
               doc::WithEntry(arena, LabelsOf(stored), kManagedByLabel, Value::String("kyverno"))},
              {"annotations", FieldAt(stored, {"metadata", "annotations"})},
              {"finalizers", FieldAt(stored, {"metadata", "finalizers"})},
              {"ownerReferences", doc::MakeList(arena, {&owner, 1})}});
  return ref.resource->Typed(MapWithoutUnset(arena, {{"metadata", metadata},
                                                     {"scope", scope},
                                                     {"results", doc::MakeList(arena, results)},
                                                     {"summary", summary.Build(arena)}}),
                             arena);
}

}  // namespace

void Observation::Detach() {
  for (const Finding& finding : std::exchange(findings, {})) {
    base::Arena arena;
    results.push_back(
        {json::ToString(finding.ToValue(arena)), finding.policy->info->type->has_rules});
  }
  catalog.reset();
}

bool Observation::IsAbout(const Value& stored) const {
  constexpr std::int64_t kClockSkew = 2;
  const Moment created = CreationOf(stored);
  if (stored.is_null() ||
      (uid.empty() ? created.seconds < time - kClockSkew : uid != MetadataField(stored, "uid")))
    return false;
  return replaces_version == 0 ||
         (created.version != replaces_version && (content == 0 || content == ContentHash(stored)));
}

ResourcePtr ReportResource(const ApiResources& served, const controllers::Tuning& tuning,
                           bool namespaced) {
  if (tuning.open_reports)
    return served.Find("openreports.io", "v1alpha1", namespaced ? "reports" : "clusterreports");
  return served.Find("wgpolicyk8s.io", "v1alpha2",
                     namespaced ? "policyreports" : "clusterpolicyreports");
}

base::Result<void> DeleteIfOrphaned(const Writer& writer, const ObjectRef& report) {
  base::Arena arena;
  PC_ASSIGN(const Value stored, writer.client.Get(report.Path(), arena));
  const Value scope = MapAt(stored, "scope");
  if (LabelsOf(stored).StringAt(kManagedByLabel) != "kyverno" || scope.StringAt("uid").empty() ||
      !doc::Items(MapAt(stored, "metadata"), "ownerReferences").empty())
    return {};
  const std::shared_ptr<const ApiResources> served = writer.client.resources();
  const ObjectRef subject{served->FindKind(scope.StringAt("apiVersion"), scope.StringAt("kind")),
                          report.ns, std::string(scope.StringAt("name"))};
  // Discovery lacks a kind while its aggregated API server is down, so an unknown kind does not
  // prove that the object is gone.
  if (subject.resource == nullptr || !subject.is_valid()) return {};
  PC_ASSIGN(const Value object, writer.client.Get(subject.Path(), arena));
  if (MetadataField(object, "uid") != scope.StringAt("uid")) return writer.Delete(report, stored);
  if (IsTerminating(object)) return Transient(subject.Describe() + " is still being deleted");
  return {};
}

ReportSync::ReportSync(const Writer& writer, std::vector<ViewPtr> views,
                       const controllers::Tuning& tuning)
    : writer_(writer), views_(std::move(views)), tuning_(tuning) {
  for (const ViewPtr& view : views_)
    evaluators_.emplace_back(writer.client, *view, Evaluator::Use::kReport);
}

base::Result<std::vector<Finding>> ReportSync::Scan(const ApiResource& resource,
                                                    const Value& object) {
  std::vector<Finding> out;
  const auto begin = std::chrono::steady_clock::now();
  for (Evaluator& evaluator : evaluators_)
    PC_TRY(ScanObject(evaluator, tuning_, resource, object, out));
  if (metrics_ != nullptr) {
    const std::chrono::nanoseconds time = std::chrono::steady_clock::now() - begin;
    for (const Finding& finding : out)
      metrics_->CountResult(*finding.policy, finding.rule,
                            finding.is_unapplied ? policy::Outcome::kPass : finding.outcome,
                            {.kind = resource.kind, .ns = MetadataField(object, "namespace")},
                            static_cast<std::uint64_t>(time.count()) / out.size());
  }
  std::erase_if(out, [&](const Finding& finding) {
    return !IsStored(policy::OutcomeName(finding.outcome), tuning_);
  });
  return out;
}

bool ReportSync::OutlivesScan(const Value& result) const {
  for (const ViewPtr& view : views_) {
    const PolicyEntry* policy =
        view->catalog->FindReported(result.StringAt("source"), result.StringAt("policy"));
    const std::optional<RuleType> type =
        policy == nullptr ? std::nullopt : policy->TypeOf(result.StringAt("rule"));
    if (type)
      return !policy->Scans(*type) && IsReported(*policy, *type, tuning_) &&
             IsStored(result.StringAt("result"), tuning_);
  }
  return false;
}

base::Result<void> ReportSync::DropOutOfScope(const ApiResource& resource, const Value& object,
                                              std::vector<Value>& results) {
  for (Evaluator& evaluator : evaluators_) {
    std::vector<Value> kept;
    for (const Value& result : results) {
      const PolicyEntry* policy = evaluator.view().catalog->FindReported(result.StringAt("source"),
                                                                         result.StringAt("policy"));
      const std::optional<RuleType> type =
          policy == nullptr ? std::nullopt : policy->TypeOf(result.StringAt("rule"));
      bool stays = true;
      // The results of other rules say what was done, which stays true.
      if (type && (*type == RuleType::kValidate || *type == RuleType::kVerifyImages) &&
          !policy->Scans(*type)) {
        PC_ASSIGN(stays, IsInScope(evaluator, *policy, result, resource, object));
      }
      if (stays) kept.push_back(result);
    }
    results = std::move(kept);
  }
  return {};
}

base::Result<std::vector<Finding>> ReportSync::Sync(const ApiResource& resource,
                                                    const Value& object,
                                                    std::span<const Observation> observations,
                                                    const Hints& hints) {
  const ObjectRef ref{ReportResource(*writer_.client.resources(), tuning_, resource.namespaced),
                      std::string(MetadataField(object, "namespace")),
                      std::string(MetadataField(object, "uid"))};
  if (ref.resource == nullptr)
    return base::Error(base::ErrorCode::kNotFound, "the report CRDs are not installed");
  base::Arena arena;
  PC_ASSIGN(const std::vector<Finding> scanned, Scan(resource, object));
  std::vector<Value> results;
  for (const Finding& finding : scanned) results.push_back(finding.ToValue(arena));
  std::vector<Finding> news;
  if (observations.empty() && hints.digest == ResultsDigest(results)) return news;

  Value stored;
  if (hints.digest != 0U) {
    PC_ASSIGN(stored, writer_.client.Get(ref.Path(), arena));
  }
  if (!stored.is_null() && LabelsOf(stored).StringAt(kManagedByLabel) != "kyverno")
    return base::Error(base::ErrorCode::kForbidden, ref.Describe() + " belongs to another tool");
  const std::span<const Value> old = doc::Items(stored, "results");
  std::map<std::uint64_t, Value> timestamped;
  for (const Value& result : old) timestamped[ResultsDigest({&result, 1})] = result;
  if (hints.only_observations && !stored.is_null()) {
    results.assign(old.begin(), old.end());
  } else {
    for (std::size_t i = 0; i < scanned.size(); ++i) {
      if (!timestamped.contains(ResultsDigest({&results[i], 1}))) news.push_back(scanned[i]);
    }
    for (const Value& result : old) {
      if (OutlivesScan(result)) results.push_back(result);
    }
  }
  for (Observation observation : observations) {
    observation.Detach();
    std::vector<std::pair<Value, bool>> observed;
    for (const Observation::Result& one : observation.results) {
      PC_ASSIGN(const Value result, json::Parse(arena.CopyString(one.json), arena));
      observed.emplace_back(result, one.is_of_rule);
    }
    const auto is_replaced = [&](const Value& result) {
      return std::ranges::any_of(
          observed, [&](const auto& one) { return Replaces(one.first, one.second, result); });
    };
    const auto is_corrected = [&](const Value& result) {
      return result.StringAt("result") == "error" && is_replaced(result);
    };
    if (observation.only_corrects && std::ranges::none_of(results, is_corrected)) continue;
    std::erase_if(results, is_replaced);
    for (const auto& [result, is_of_rule] : observed) {
      if (OutlivesScan(result)) results.push_back(result);
    }
  }
  if (!hints.only_observations) PC_TRY(DropOutOfScope(resource, object, results));
  if (ResultsDigest(results) == ResultsDigest(old)) return news;
  // The hash includes the object's resourceVersion, because another replica may rightly have
  // changed the report while the object was different.
  const std::uint64_t content =
      ResultsDigest(results) + HashOf(FieldAt(object, {"metadata", "resourceVersion"}));
  const controllers::IntendedWrite write{controllers::WriteType::kReport, ref.Describe(), content,
                                         std::string(MetadataField(stored, "resourceVersion"))};
  // If another writer keeps undoing this update, it is left to a later change or scan.
  if (!stored.is_null() && writer_.BacksOff(write, stored)) return std::vector<Finding>();

  const Value now = MapWithoutUnset(
      arena, {{"seconds", Value::Int(writer_.client.NowSeconds())}, {"nanos", Value::Int(0)}});
  for (Value& result : results) {
    const auto known = timestamped.find(ResultsDigest({&result, 1}));
    result = known != timestamped.end() ? known->second
                                        : doc::WithEntry(arena, result, "timestamp", now);
  }
  std::ranges::stable_sort(results, {}, ResultKey);
  if (hints.will_write) hints.will_write(ref.name, ResultsDigest(results));
  const Value report = ReportOf(ref, stored, object, results, arena);
  if (results.empty()) {
    PC_TRY(writer_.Delete(ref, stored));
  } else if (stored.is_null()) {
    PC_TRY(writer_.Create(ref, report, {.is_bulk = true}, arena));
  } else {
    PC_ASSIGN(const Value updated, writer_.Update(ref, stored, report, {.is_bulk = true}, arena));
    writer_.Wrote(write, updated);
  }
  return news;
}

}  // namespace portcullis::background

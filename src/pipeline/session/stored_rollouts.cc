#include "pipeline/session/stored_rollouts.h"

#include <algorithm>
#include <set>

#include "kube/reflector.h"
#include "policy/common/kinds.h"
#include "report/findings.h"

namespace portcullis::pipeline {

using background::PolicyEntry;
using background::RuleType;

StoredRollouts::StoredRollouts(const Options& options, LiveCluster& cluster,
                               const NextPodObserver& observer)
    : options_(options),
      cluster_(cluster),
      observer_(observer),
      next_pods_(cluster, RunTime(options)),
      evaluator_(cluster.client(), cluster.view(), background::Evaluator::Use::kReport),
      has_mutations_(std::ranges::any_of(cluster.view().catalog->policies(),
                                         [](const PolicyEntry& policy) {
                                           return policy.Has(RuleType::kMutate) ||
                                                  policy.Has(RuleType::kVerifyImages);
                                         })),
      sees_pods_(
          HasPodsOrJobs(cluster.MatchedKinds(std::bind_front(&StoredRollouts::Judges, this)))) {}

// A policy without background scans still denies Pods, so it takes part. One that verifies images
// does so only if the scan evaluates it, because it needs a registry. The policies of --pss, which
// have no file, check the templates anyway.
bool StoredRollouts::Judges(const PolicyEntry& policy) const {
  if (policy.info->background_only || policy.info->span.file.empty()) return false;
  if (policy.Has(RuleType::kVerifyImages)) return cluster_.Evaluates(policy);
  return policy.Has(RuleType::kValidate) || policy.Has(RuleType::kMutate);
}

void StoredRollouts::TryOtherKinds(const std::vector<background::ResourcePtr>& scanned) {
  if (!sees_pods_) return;
  const auto visit = [this](const background::ApiResource& resource, const doc::Value& workload) {
    cluster_.NoteProgress(resource.kind);
    if (cluster_.Selects(kube::MetadataField(workload, "namespace"),
                         kube::MetadataField(workload, "name")))
      Try(resource, workload, {});
  };
  for (const background::ResourcePtr& kind : WorkloadKindsBesides(cluster_, scanned)) {
    std::string selector = options_.scan.selector;
    // Most ReplicaSets are the revisions of Deployments, whose own templates are tried instead.
    if (kind->kind == "ReplicaSet")
      selector.append(selector.empty() ? "" : ",").append("!pod-template-hash");
    cluster_.ListForNextPods(*kind, selector, visit);
  }
}

std::optional<engine::Answer> StoredRollouts::Evaluate(const match::AdmissionRequest& request,
                                                       engine::Part part) {
  if (part == engine::Part::kMutation && !has_mutations_) {
    engine::Answer unchanged;
    unchanged.allowed = true;
    return unchanged;
  }
  engine::Options options;
  options.purpose = policy::Purpose::kReport;
  options.part = part;
  options.manifest = request.object;
  options.only = [this](const policy::PolicyInfo& info) {
    const PolicyEntry* policy = cluster_.view().catalog->Find(info);
    return policy != nullptr && Judges(*policy);
  };
  auto answer = evaluator_.Evaluate(request, options);
  if (answer.ok()) return *answer;
  cluster_.ReportFailure(workload_, answer.TakeError());
  return std::nullopt;
}

bool StoredRollouts::Stops(const policy::ResultRow& row, const match::AdmissionRequest& request) {
  if (!report::IsFinding(row.outcome) ||
      (row.outcome == policy::Outcome::kError && row.policy->fails_open))
    return false;
  // The API server evaluates a native policy even for requests that it keeps from the webhook.
  return row.policy->type->family == policy::Family::kNative ||
         !evaluator_.IsExempt(request).value_or(false);
}

base::Error StoredRollouts::WarningFor(const policy::ResultRow& row,
                                       std::string_view created_kind) {
  const report::ResourceId id = report::IdOf(workload_);
  std::string text = "the " + std::string(created_kind) + "s of " + id.ToString();
  if (row.outcome == policy::Outcome::kError) {
    text += " cannot be evaluated by " + row.policy->name;
  } else {
    text += " would be rejected by " + row.policy->name;
    if (!policy::Refuses(row.action)) text += " once it is enforced";
  }
  base::Error warning(base::ErrorCode::kForbidden, std::move(text));
  warning.span.file = StoredPath(*resource_, id.ns, id.name);
  warning.hint = row.message;
  if (!options_.show_secrets) evaluator_.secrets().Mask(&warning.hint);
  return warning;
}

void StoredRollouts::Try(const background::ApiResource& resource, const doc::Value& workload,
                         std::span<const policy::ResultRow> reported) {
  if (!sees_pods_ || !IsWorkload(workload)) return;
  arena_.Reset();
  workload_ = workload;
  resource_ = &resource;
  std::set<const policy::PolicyInfo*> named;
  for (const policy::ResultRow& row : reported) {
    if (report::IsFinding(row.outcome)) named.insert(row.policy);
  }
  for (std::optional<Replacement> next = FirstObjectOf(workload, arena_); next;) {
    std::optional<match::AdmissionRequest> request = next_pods_.RequestFor(*next, arena_);
    if (!request) return;
    const std::optional<engine::Answer> answer =
        next_pods_.Admit(*request, std::bind_front(&StoredRollouts::Evaluate, this), arena_);
    if (!answer) return;
    for (const policy::ResultRow& row : answer->rows) {
      observer_.on_result(row, evaluator_.secrets());
      if (!named.contains(row.policy) && Stops(row, *request)) {
        named.insert(row.policy);
        observer_.on_warning(*row.policy, WarningFor(row, request->kind.kind));
      }
    }
    // The Pod of a CronJob comes from its Job as the policies have mutated it.
    next = NextObjectOf(request->object, arena_);
  }
}

}  // namespace portcullis::pipeline

#include "pipeline/cluster/next_pods.h"

#include <algorithm>

#include "apiserver/complete.h"
#include "apiserver/plugins.h"
#include "doc/edit.h"
#include "engine/manifest.h"
#include "go/time.h"
#include "kube/reflector.h"

namespace portcullis::pipeline {
namespace {

bool HasResource(const std::vector<background::ResourcePtr>& kinds, const std::string& name) {
  return std::ranges::any_of(kinds, [&name](const auto& one) { return one->name() == name; });
}

}  // namespace

bool HasPodsOrJobs(const std::vector<background::ResourcePtr>& kinds) {
  return HasResource(kinds, "pods") || HasResource(kinds, "jobs.batch");
}

std::vector<background::ResourcePtr> WorkloadKindsBesides(
    LiveCluster& cluster, const std::vector<background::ResourcePtr>& known) {
  std::vector<background::ResourcePtr> kinds;
  for (const WorkloadKind& workload : kWorkloadKinds) {
    auto kind = cluster.client().resources()->FindKind(workload.api_version, workload.kind);
    if (kind != nullptr && !HasResource(known, kind->name())) kinds.push_back(std::move(kind));
  }
  return kinds;
}

NextPods::NextPods(LiveCluster& cluster, std::int64_t now_ns)
    : cluster_(cluster), now_(go::FormatRfc3339({now_ns / 1'000'000'000, 0})) {}

std::optional<match::AdmissionRequest> NextPods::RequestFor(const Replacement& next,
                                                            base::Arena& arena) const {
  engine::ManifestOptions sender;
  sender.facts.user_info = next.user_info;
  auto request =
      engine::RequestOf(cluster_.view().catalog->snapshot(), next.object, {}, arena, sender);
  if (!request.ok()) return std::nullopt;
  const apiserver::PluginResult mutated =
      apiserver::RunMutatingPlugins(*request, {.objects = this}, arena);
  if (mutated.refusal.empty()) request->object = mutated.object;
  return *request;
}

std::optional<engine::Answer> NextPods::Admit(match::AdmissionRequest& request,
                                              const Evaluate& evaluate, base::Arena& arena) const {
  apiserver::ServerFacts server = apiserver::OfflineFacts(request, now_, arena);
  server.generated_suffix = kDrawnSuffix;
  const std::optional<engine::Answer> mutated = evaluate(request, engine::Part::kMutation);
  if (!mutated || !mutated->allowed) return mutated;
  // The next evaluation reuses the memory of that answer.
  if (mutated->mutated) request.object = doc::DeepCopy(arena, mutated->object);
  request.object = apiserver::CompleteForValidation(
      request, *cluster_.view().catalog->snapshot().types, arena, server);
  request.name = kube::MetadataField(request.object, "name");
  return evaluate(request, engine::Part::kValidation);
}

provider::Lookup NextPods::Find(std::string_view /*api_version*/, std::string_view /*kind*/,
                                std::string_view /*ns*/, std::string_view /*name*/) const {
  return {};
}

std::vector<doc::Value> NextPods::List(std::string_view api_version, std::string_view kind,
                                       std::string_view ns) const {
  if (kind != "LimitRange") return {};
  if (!limit_ranges_) {
    limit_ranges_.emplace();
    const auto keep = [this](const background::ApiResource&, const doc::Value& range) {
      (*limit_ranges_)[std::string(kube::MetadataField(range, "namespace"))].push_back(
          doc::DeepCopy(kept_, range));
    };
    if (const auto resource = cluster_.client().resources()->FindKind(api_version, kind))
      cluster_.ListForNextPods(*resource, /*selector=*/{}, keep);
  }
  const auto found = limit_ranges_->find(ns);
  return found == limit_ranges_->end() ? std::vector<doc::Value>() : found->second;
}

}  // namespace portcullis::pipeline

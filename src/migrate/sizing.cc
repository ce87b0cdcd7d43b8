#include "migrate/sizing.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "background/cluster/api_resources.h"

namespace portcullis::migrate {
namespace {

constexpr std::size_t kChartLimitInMiB = 512;

base::Result<std::size_t> CountObjects(background::ClusterClient& client,
                                       const background::ApiResource& resource) {
  base::Arena arena;
  const kube::ApiAnswer first = client.Call(
      {.target = resource.Path() + "?limit=1", .accept = kube::kMetadataListOnly}, arena);
  const auto remaining = doc::IntegerAt(first.object, {"metadata", "remainingItemCount"});
  if (first.ok() && remaining > 0) return static_cast<std::size_t>(remaining) + 1;
  // Not every API server sets remainingItemCount, so the objects may have to be listed.
  std::size_t count = 0;
  PC_TRY(client.List(resource, {.metadata_only = true}, [&count](const Value&) {
    ++count;
    return true;
  }));
  return count;
}

// Returns the resources that the controllers will watch: the triggers of the enabled rules, and the
// clone sources whose kind a rule spells out.
std::vector<background::ResourcePtr> WatchedByRules(const Survey& survey,
                                                    const background::ApiResources& resources) {
  std::vector<background::ResourcePtr> out;
  std::set<std::string> names;
  const auto add = [&](const background::ResourcePtr& resource) {
    if (names.insert(resource->name()).second) out.push_back(resource);
  };
  for (const background::TriggerRule& rule : survey.catalog().rules()) {
    if (!rule.IsEnabled(survey.controllers)) continue;
    for (const background::ResourcePtr& resource : resources.Matching(rule.resources))
      add(resource);
    for (const background::SourcePattern& source : rule.source_patterns) {
      for (const background::ResourcePtr& resource : resources.all()) {
        if (resource->kind == source.kind) add(resource);
      }
    }
  }
  return out;
}

ClusterSize MeasureCluster(const Survey& survey, Findings& findings) {
  const auto resources = survey.client.resources();
  const auto count = [&](const background::ResourcePtr& resource) -> std::size_t {
    if (resource == nullptr) return 0;
    const base::Result<std::size_t> counted = CountObjects(survey.client, *resource);
    if (counted.ok()) return *counted;
    findings.Note("memory", "Memory",
                  "these could not be counted, so the proposed limit may be too low",
                  resource->name());
    return 0;
  };
  ClusterSize size;
  size.namespaces = count(resources->Find("", {}, "namespaces"));
  for (const std::string_view plural :
       {"roles", "rolebindings", "clusterroles", "clusterrolebindings"})
    size.rbac_objects += count(resources->Find(kRbacGroup, {}, plural));
  size.policies = survey.documents.size();
  std::set<std::string> reported;
  for (const background::PolicyEntry& policy : survey.catalog().policies()) {
    if (!survey.controllers.reports || !policy.is_reported) continue;
    for (const background::ResourcePtr& resource : resources->Matching(policy.resources)) {
      if (!background::IsBookkeeping(*resource) && reported.insert(resource->name()).second)
        size.reported_objects += count(resource);
    }
  }
  // Most rules make one object for each namespace that they see.
  for (const background::TriggerRule& rule : survey.catalog().rules()) {
    if (rule.IsEnabled({.generate = survey.controllers.generate}))
      size.generated_objects += rule.policy->info->ns.empty() ? size.namespaces : 1;
  }
  for (const background::ResourcePtr& resource : WatchedByRules(survey, *resources))
    size.watched_objects += count(resource);
  size.crds = count(resources->Find("apiextensions.k8s.io", {}, "customresourcedefinitions"));
  return size;
}

}  // namespace

std::size_t MemoryLimitInMiB(const ClusterSize& size) {
  constexpr std::size_t kKiB = 1024;
  constexpr std::size_t kMiB = 1024 * kKiB;
  constexpr std::size_t kStepInMiB = 256;
  const std::size_t kept = 30 * kMiB + size.namespaces * 2 * kKiB + size.rbac_objects * 700 +
                           size.policies * 60 * kKiB + size.reported_objects * 700 +
                           size.generated_objects * 4 * kKiB + size.watched_objects * 700 +
                           size.crds * 30 * kKiB;
  // The limit is twice the memory for stored objects, to leave room for requests, lookups and
  // growth.
  const std::size_t steps = (2 * kept / kMiB + kStepInMiB - 1) / kStepInMiB;
  return std::max(steps * kStepInMiB, kChartLimitInMiB);
}

Value ChooseResources(const Survey& survey, base::Arena& arena, Findings& findings) {
  const ClusterSize size = MeasureCluster(survey, findings);
  const std::size_t mebibytes = MemoryLimitInMiB(size);
  const bool is_default = mebibytes == kChartLimitInMiB;
  const std::string limit = std::to_string(mebibytes) + "Mi";
  const std::string proposal = is_default ? "the chart's limit of " + limit + " is enough"
                                          : "values.yaml raises the limit to " + limit;
  findings.Note("memory", "Memory",
                proposal + " for this cluster (namespaces: " + std::to_string(size.namespaces) +
                    ", RBAC objects: " + std::to_string(size.rbac_objects) +
                    ", policies and exceptions: " + std::to_string(size.policies) +
                    ", objects to report on: " + std::to_string(size.reported_objects) + ")");
  if (is_default) return {};
  return MapWithoutUnset(arena, {{"limits", MapWithoutUnset(arena, {{"memory", limit}})}});
}

}  // namespace portcullis::migrate

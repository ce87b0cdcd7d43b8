#include "migrate/flux_dependents.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "doc/literals.h"

namespace portcullis::migrate {
namespace {

struct FluxKind {
  std::string_view kind;
  std::string_view group;
  std::string_view plural;
};
constexpr FluxKind kFluxKinds[] = {
    {"HelmRelease", "helm.toolkit.fluxcd.io", "helmreleases"},
    {"Kustomization", "kustomize.toolkit.fluxcd.io", "kustomizations"}};

using Descriptions = std::set<std::string>;
using FluxObjects = std::map<std::string, Value>;  // by description

std::string DescribeReference(std::string_view kind, std::string_view ns, std::string_view name) {
  return std::string(kind).append(" ").append(ns).append("/").append(name);
}

base::Result<FluxObjects> ReadFluxObjects(background::ClusterClient& client, base::Arena& arena) {
  FluxObjects out;
  for (const FluxKind& kind : kFluxKinds) {
    PC_TRY(ListAll(client, kind.group, kind.plural, {}, [&](const Value& object) {
      out[Describe(object)] = doc::DeepCopy(arena, object);
    }));
  }
  return out;
}

// Returns the description of the HelmRelease or Kustomization that manages the object, or an empty
// string if Flux does not manage it.
std::string FluxOwnerOf(const Value& object) {
  const Value labels = LabelsOf(object);
  for (const FluxKind& kind : kFluxKinds) {
    const std::string group(kind.group);
    if (const std::string_view name = labels.StringAt(group + "/name"); !name.empty())
      return DescribeReference(kind.kind, labels.StringAt(group + "/namespace"), name);
  }
  return {};
}

// Returns whether `owner` also deploys policies, or an application that is not in `removed`. Such
// an owner is likely to stay in Git.
bool DeploysMoreThan(const Value& owner, const Descriptions& removed) {
  const auto is_other = [&removed](const Value& entry) {
    const std::string_view id = entry.StringAt("id");  // NAMESPACE_NAME_GROUP_KIND
    const std::size_t name_at = id.find('_') + 1;
    const std::string_view kind = id.substr(id.rfind('_') + 1);
    const bool is_policy = id.substr(0, id.rfind('_')).ends_with("kyverno.io");
    return is_policy ||
           (IsAmong("DaemonSet, Deployment, HelmRelease, Kustomization, StatefulSet", kind) &&
            !removed.contains(
                DescribeReference(kind, id.substr(0, name_at - 1),
                                  id.substr(name_at, id.find('_', name_at) - name_at))));
  };
  return std::ranges::any_of(doc::Items(MapAt(owner, {"status", "inventory"}), "entries"),
                             is_other);
}

// Returns pairs of a Flux object and the member of `targets` that it waits for. It skips the Flux
// objects that are in `removed`.
std::set<std::pair<std::string, std::string>> FluxDependentsOf(const FluxObjects& objects,
                                                               const Descriptions& targets,
                                                               const Descriptions& removed) {
  std::set<std::pair<std::string, std::string>> out;
  for (const auto& [description, object] : objects) {
    if (removed.contains(description)) continue;
    for (const std::string_view list : {"dependsOn", "healthChecks"}) {
      for (const Value& reference : doc::Items(MapAt(object, "spec"), list)) {
        const std::string_view ns = reference.StringAt("namespace");
        std::string target = DescribeReference(reference.StringAt("kind", object.StringAt("kind")),
                                               ns.empty() ? MetadataField(object, "namespace") : ns,
                                               reference.StringAt("name"));
        if (targets.contains(target)) out.emplace(description, std::move(target));
      }
    }
  }
  return out;
}

}  // namespace

base::Result<Value> FindFluxDependents(background::ClusterClient& client, const Kyverno& kyverno,
                                       base::Arena& arena, Findings& findings) {
  base::Arena scratch;
  PC_ASSIGN(const FluxObjects objects, ReadFluxObjects(client, scratch));
  if (objects.empty()) return Value();
  Descriptions removed;  // These objects are removed with Kyverno.
  Descriptions shared;   // The first owner that deploys more than Kyverno, if any.
  for (const Component component : kComponents) {
    if (kyverno[component]) removed.insert(Describe(kyverno[component]->object));
  }
  // The loop climbs from Kyverno's Deployment through its owners. Kyverno's own HelmRelease is
  // removed whatever subcharts it has. A Kustomization may own itself, so the loop stops at an
  // owner that it has seen.
  bool is_direct = true;
  for (auto owner = objects.find(FluxOwnerOf(kyverno.admission().object));
       owner != objects.end() && !removed.contains(owner->first) && shared.empty();
       owner = objects.find(FluxOwnerOf(owner->second))) {
    const bool stays = owner->second.StringAt("kind") == "HelmRelease"
                           ? !is_direct
                           : DeploysMoreThan(owner->second, removed);
    (stays ? shared : removed).insert(owner->first);
    is_direct = false;
  }
  for (const auto& [dependent, target] : FluxDependentsOf(objects, removed, removed))
    findings.Attention("flux-dependent", dependent,
                       "it waits for " + target +
                           ", so it would stall once Kyverno is removed, and so would whatever "
                           "depends on it. Point its dependsOn or healthChecks at Portcullis "
                           "before the uninstall");
  for (const auto& [dependent, target] : FluxDependentsOf(objects, shared, removed))
    findings.Note("flux-dependent", target,
                  "it deploys more than Kyverno, and these wait for it. If you remove it, or if "
                  "they need a policy engine, point them at Portcullis",
                  dependent);
  return MapWithoutUnset(arena, {{"removed", doc::MakeStringList(arena, removed)},
                                 {"shared", doc::MakeStringList(arena, shared)}});
}

base::Result<std::vector<std::string>> FluxDependentObstacles(background::ClusterClient& client,
                                                              const Value& planned) {
  std::vector<std::string> out;
  Descriptions removed;
  for (std::string& one : StringsAt(planned, "removed")) removed.insert(std::move(one));
  if (removed.empty()) return out;
  base::Arena arena;
  PC_ASSIGN(const FluxObjects objects, ReadFluxObjects(client, arena));
  // An owner stays if it has been given something else to deploy, such as Portcullis.
  for (const auto& [description, object] : objects) {
    if (object.StringAt("kind") == "Kustomization" && removed.contains(description) &&
        DeploysMoreThan(object, removed))
      removed.erase(description);
  }
  for (std::string& owner : StringsAt(planned, "shared")) {
    if (!objects.contains(owner)) removed.insert(std::move(owner));
  }
  for (const auto& [dependent, target] : FluxDependentsOf(objects, removed, removed))
    out.push_back(
        std::string(dependent)
            .append(" waits for ")
            .append(target)
            .append(
                ", which goes with Kyverno; point its dependsOn or healthChecks at Portcullis"));
  return out;
}

}  // namespace portcullis::migrate

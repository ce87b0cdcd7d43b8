// Stores the LimitRanges and ResourceQuotas ("limits") that policies generate for the Namespaces
// among the manifests, and adds them to lookups. With --check-pods, Pods are then checked against
// them as in a cluster. A limit's "trigger" is the Namespace that it was generated for.

#include "pipeline/session/generated_limits.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "apiserver/stored.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/metadata.h"
#include "engine/manifest.h"
#include "engine/validate_object.h"
#include "policy/common/family.h"
#include "schema/schema.h"
#include "world/environments.h"
#include "world/held_objects.h"
#include "world/object_checks.h"

namespace portcullis::pipeline {
namespace {

bool IsGeneratedLimit(const policy::ProducedObject& produced) {
  return produced.kind == policy::ProducedObject::Kind::kGenerated &&
         world::IsLimitKind(produced.object.StringAt("apiVersion"),
                            produced.object.StringAt("kind"));
}

}  // namespace

std::string RefusalOfGeneratedLimit(const policy::ProducedObject& produced) {
  if (!IsGeneratedLimit(produced)) return {};
  const schema::TypeTable& types = schema::TypeTable::Builtin();
  std::string refusal = world::CheckChangedObject(produced.object, types).refusal;
  if (!refusal.empty()) return refusal;
  base::Arena arena;
  const auto request = engine::BuildRequest(produced.object, {}, {}, types, arena);
  if (!request.ok()) return request.error().message;
  for (const validation::FieldError& error :
       engine::ValidateObject(*request, /*completed=*/false, types, arena).errors) {
    // The limit may have copied a Flux variable whose value is unknown from its Namespace.
    const doc::Value value =
        doc::ValueAt(produced.object, doc::ParsePath(error.source).value_or({}));
    if (!value.is_string() || !value.as_string().contains("${")) return error.ToString();
  }
  return {};
}

std::vector<policy::ProducedObject> LimitsAmong(std::span<const policy::ProducedObject> produced) {
  std::vector<policy::ProducedObject> limits;
  std::ranges::copy_if(produced, std::back_inserter(limits), [](const policy::ProducedObject& one) {
    return IsGeneratedLimit(one) && RefusalOfGeneratedLimit(one).empty();
  });
  return limits;
}

void GeneratedLimits::Add(const input::Document& trigger,
                          std::span<const policy::ProducedObject> limits) {
  const auto stored = [this](const doc::Value& object) {
    return apiserver::AsStored(doc::DeepCopy(arena_, object), "v1", schema::TypeTable::Builtin(),
                               arena_);
  };
  const doc::Value stored_trigger = stored(trigger.root);
  triggers_.emplace(trigger.name(), stored_trigger);
  for (const policy::ProducedObject& limit : limits) {
    limits_.emplace(MetadataText(limit.object, "namespace"),
                    GeneratedLimit{.object = stored(limit.object),
                                   .policy = limit.policy->name,
                                   .trigger = stored_trigger,
                                   .file = std::string(trigger.file)});
  }
}

std::vector<const GeneratedLimit*> GeneratedLimits::In(std::string_view ns) const {
  const auto [first, last] =
      ns.empty() ? std::pair(limits_.begin(), limits_.end()) : limits_.equal_range(ns);
  std::vector<const GeneratedLimit*> found;
  for (auto at = first; at != last; ++at) found.push_back(&at->second);
  return found;
}

bool GeneratedLimits::IsAmongManifests(const doc::Value& found) const {
  const auto [first, last] = triggers_.equal_range(MetadataText(found, "name"));
  return std::any_of(first, last,
                     [&found](const auto& entry) { return doc::DataEqual(entry.second, found); });
}

bool GeneratedLimits::HasKind(std::string_view kind) const {
  return std::ranges::any_of(
      limits_, [kind](const auto& entry) { return entry.second.object.StringAt("kind") == kind; });
}

// Returns true if the generated limit applies to the manifest that is being evaluated.
bool LimitOverlay::Counts(const GeneratedLimit& limit) const {
  if (world::PlacementOfFile(viewer_.file, limit.file) == world::FilePlacement::kOtherCluster)
    return false;
  // If several manifests define the Namespace, use only the limits of the definition that the
  // evaluated manifest sees.
  const doc::Value seen = given_.namespaces->Find(MetadataText(limit.trigger, "name")).object;
  if (!doc::DataEqual(seen, limit.trigger) && limits_.IsAmongManifests(seen)) return false;
  const auto is_namesake = [&limit](const doc::Value& written) {
    return MetadataText(written, "name") == MetadataText(limit.object, "name");
  };
  return std::ranges::count(viewer_.hidden, &limit) == 0 &&
         std::ranges::none_of(given_.params->List("v1", limit.object.StringAt("kind"),
                                                  MetadataText(limit.object, "namespace")),
                              is_namesake);
}

std::vector<doc::Value> LimitOverlay::Generated(std::string_view kind, std::string_view ns) const {
  // If several limits have the same namespace and name, use the limit whose Namespace is defined
  // nearest to the evaluated manifest.
  std::map<std::pair<std::string_view, std::string_view>, const GeneratedLimit*> by_name;
  for (const GeneratedLimit* limit : limits_.In(ns)) {
    if (limit->object.StringAt("kind") != kind || !Counts(*limit)) continue;
    const GeneratedLimit*& chosen =
        by_name[{MetadataText(limit->object, "namespace"), MetadataText(limit->object, "name")}];
    if (chosen == nullptr || world::NearnessOf(viewer_.file, limit->file) >
                                 world::NearnessOf(viewer_.file, chosen->file))
      chosen = limit;
  }
  std::vector<doc::Value> objects;
  objects.reserve(by_name.size());
  for (const auto& [name, limit] : by_name) objects.push_back(limit->object);
  if (!objects.empty()) ++uses_;
  return objects;
}

doc::Value LimitOverlay::Generated(std::string_view kind, std::string_view ns,
                                   std::string_view name) const {
  for (const doc::Value& object : Generated(kind, ns)) {
    if (MetadataText(object, "namespace") == ns && MetadataText(object, "name") == name)
      return object;
  }
  return {};
}

provider::Lookup LimitOverlay::Find(std::string_view api_version, std::string_view kind,
                                    std::string_view ns, std::string_view name) const {
  if (world::IsLimitKind(api_version, kind)) {
    if (const doc::Value object = Generated(kind, ns, name); object.is_map())
      return provider::Lookup::Found(object);
  }
  return given_.params->Find(api_version, kind, ns, name);
}

std::vector<doc::Value> LimitOverlay::List(std::string_view api_version, std::string_view kind,
                                           std::string_view ns) const {
  std::vector<doc::Value> objects = given_.params->List(api_version, kind, ns);
  if (world::IsLimitKind(api_version, kind) && !ns.empty())
    std::ranges::copy(Generated(kind, ns), std::back_inserter(objects));
  return objects;
}

}  // namespace portcullis::pipeline

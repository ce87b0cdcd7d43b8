#include "pipeline/session/mutated_namespaces.h"

#include <span>

#include "apiserver/stored.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "schema/schema.h"
#include "world/kyverno_context.h"

namespace portcullis::pipeline {

void MutatedNamespaces::Add(const doc::Value& written, const doc::Value& mutated) {
  const auto stored = [this](const doc::Value& manifest) {
    return apiserver::AsStored(doc::DeepCopy(arena_, manifest), "v1", schema::TypeTable::Builtin(),
                               arena_);
  };
  forms_.emplace(doc::MapAt(written, "metadata").StringAt("name"),
                 std::pair(stored(written), stored(mutated)));
}

const doc::Value* MutatedNamespaces::Of(const doc::Value& found) const {
  if (found.StringAt("kind") != "Namespace") return nullptr;
  const auto [first, last] = forms_.equal_range(doc::MapAt(found, "metadata").StringAt("name"));
  for (auto at = first; at != last; ++at) {
    if (doc::DataEqual(at->second.first, found)) return &at->second.second;
  }
  return nullptr;
}

NamespaceOverlay::NamespaceOverlay(const MutatedNamespaces& mutated,
                                   const provider::Providers& providers)
    : mutated_(mutated), given_(providers), own_(providers) {
  if (mutated.empty()) return;
  own_.namespaces = this;
  own_.kyverno = this;
}

provider::Lookup NamespaceOverlay::Mutated(Lookup answer) const {
  if (const doc::Value* object = mutated_.Of(answer.object)) {
    answer.object = *object;
    was_used_ = true;
  }
  return answer;
}

provider::Lookup NamespaceOverlay::Mutated(Lookup answer, const doc::Value& labels,
                                           base::Arena& arena) const {
  const std::span<const doc::Value> listed = doc::Items(answer.object, "items");
  if (listed.empty() || listed.front().StringAt("kind") != "Namespace")
    return Mutated(std::move(answer));
  doc::ListBuilder items;
  for (const doc::Value& item : listed) {
    const doc::Value object = Mutated(Lookup::Found(item)).object;
    if (world::HasLabels(object, labels)) items.Add(object);
  }
  answer.object = doc::WithEntry(arena, answer.object, "items", items.Build(arena));
  return answer;
}

provider::Lookup NamespaceOverlay::ListResources(const ResourceName& resource, std::string_view ns,
                                                 const doc::Value& labels,
                                                 base::Arena& arena) const {
  if (!resource.group.empty() || resource.resource != "namespaces")
    return given_.kyverno->ListResources(resource, ns, labels, arena);
  // A mutation may have set the labels by which the policy selects.
  return Mutated(given_.kyverno->ListResources(resource, ns, {}, arena), labels, arena);
}

}  // namespace portcullis::pipeline

#include "world/scopes.h"

#include "engine/manifest.h"
#include "world/builder.h"
#include "world/lookups.h"

namespace portcullis::world {

using input::Document;

std::set<std::string> ClusterResources(const engine::PolicySet& set) {
  std::set<std::string> out;
  for (const engine::PolicySet::Member& member : set.families()) {
    for (std::uint32_t i = 0; i < member.set->size(); ++i) {
      for (const match::Rule& rule : member.index.entry(i).rules) {
        if (rule.scope != match::Scope::kCluster || IsTooBroad(rule)) continue;
        for (const std::string& group : rule.groups) {
          for (const match::ResourcePattern& pattern : rule.resources) {
            out.insert(match::GroupResourceString(group, pattern.resource));
          }
        }
      }
    }
  }
  return out;
}

std::string NamespaceOf(const Document& document, const schema::TypeTable& types) {
  const std::string_view written = document.namespace_name();
  const schema::Kind* kind = types.FindKind(document.api_version, document.kind);
  if (kind == nullptr) {
    // A version that is not served any more has the scope of those that are.
    kind = types.PreferredKind(schema::ParseApiVersion(document.api_version).group, document.kind);
  }
  // A kind without a resource of its own, such as Scale, is a part of an object: it lies where that
  // does.
  if (kind != nullptr && !kind->plural.empty() && !kind->namespaced) return {};
  return std::string(written.empty() ? DefaultNamespace() : written);
}

std::string NamespaceOf(const Document& document, const engine::Snapshot& snapshot) {
  const std::string_view group = schema::ParseApiVersion(document.api_version).group;
  const bool is_known = snapshot.types->FindKind(document.api_version, document.kind) != nullptr ||
                        snapshot.types->PreferredKind(group, document.kind) != nullptr;
  if (!is_known && document.namespace_name().empty() &&
      snapshot.cluster_resources.contains(
          match::GroupResourceString(group, engine::GuessPlural(document.kind)))) {
    return {};
  }
  return NamespaceOf(document, *snapshot.types);
}

}  // namespace portcullis::world

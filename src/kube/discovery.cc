#include "kube/discovery.h"

#include <algorithm>

#include "doc/accessors.h"
#include "kube/api_client.h"

namespace portcullis::kube {

bool DiscoveredResource::Allows(std::string_view verb) const {
  return std::ranges::count(verbs, verb) != 0;
}

std::string DiscoveredResource::Path() const { return CollectionPath(group, version, plural); }

void ApiDiscovery::Add(const doc::Value& list) {
  for (const doc::Value& group : doc::Items(list, "items")) {
    const std::string_view name = doc::MapAt(group, "metadata").StringAt("name");
    std::set<std::string> seen;
    for (const doc::Value& version : doc::Items(group, "versions")) {
      if (version.StringAt("freshness") == "Stale") stale_groups_.emplace(name);
      for (const doc::Value& item : doc::Items(version, "resources")) {
        DiscoveredResource& resource = resources_.emplace_back();
        resource.group = name;
        resource.version = version.StringAt("version");
        resource.plural = item.StringAt("resource");
        resource.kind = doc::MapAt(item, "responseKind").StringAt("kind");
        resource.namespaced = item.StringAt("scope") == "Namespaced";
        resource.is_preferred = seen.insert(resource.plural).second;
        resource.verbs = doc::StringsAt(item, "verbs");
        for (const doc::Value& one : doc::Items(item, "subresources"))
          resource.subresources.emplace_back(one.StringAt("subresource"));
      }
    }
  }
}

const DiscoveredResource* ApiDiscovery::Find(std::string_view group,
                                             std::string_view plural) const {
  for (const DiscoveredResource& one : resources_) {
    if (one.plural == plural && one.group == group) return &one;
  }
  return nullptr;
}

}  // namespace portcullis::kube

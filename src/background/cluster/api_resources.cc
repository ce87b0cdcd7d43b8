#include "background/cluster/api_resources.h"

#include <algorithm>
#include <set>
#include <utility>

#include "background/cluster/objects.h"
#include "go/url.h"

namespace portcullis::background {

using doc::Value;

std::string ApiResource::Path(std::string_view ns) const {
  return kube::CollectionPath(group, version, plural, namespaced ? ns : "");
}

Value ApiResource::Typed(const Value& object, base::Arena& arena) const {
  doc::MapBuilder out;
  out.Set("apiVersion", doc::MakeString(arena, api_version()));
  out.Set("kind", doc::MakeString(arena, kind));
  for (const auto& [key, value] : object.as_map()) {
    if (key.is_string() && out.Find(key.as_string()) == nullptr) out.Set(key, value);
  }
  return out.Build(arena);
}

Value ApiResource::Updatable(const Value& object, base::Arena& arena) const {
  const Value content = ContentOf(object, arena);
  const Value status = FieldAt(object, {"status"});
  return has_status || status.is_null() ? content
                                        : doc::WithEntry(arena, content, "status", status);
}

ObjectRef ObjectRef::Of(const ResourcePtr& resource, const Value& object) {
  return {resource, std::string(resource->namespaced ? MetadataField(object, "namespace") : ""),
          std::string(MetadataField(object, "name"))};
}

std::string ObjectRef::Path() const { return resource->Path(ns) + "/" + go::PathEscape(name); }

bool ObjectRef::is_valid() const {
  const auto is_segment = [](std::string_view part) {
    return !part.empty() && part != "." && part != ".." &&
           part.find_first_of("/%") == std::string_view::npos;
  };
  return is_segment(name) && (!resource->namespaced || is_segment(ns));
}

void ApiResources::Add(const Value& discovery) {
  for (const Value& group : doc::Items(discovery, "items")) {
    std::set<std::string> seen;
    for (const Value& version : doc::Items(group, "versions")) {
      if (version.StringAt("freshness") == "Stale") stale_.emplace(MetadataField(group, "name"));
      for (const Value& item : doc::Items(version, "resources")) {
        const auto allows = [&](std::string_view verb) {
          return std::ranges::any_of(doc::Items(item, "verbs"), [verb](const Value& one) {
            return one.is_string() && one.as_string() == verb;
          });
        };
        auto resource = std::make_shared<ApiResource>();
        resource->group = MetadataField(group, "name");
        resource->version = version.StringAt("version");
        resource->plural = item.StringAt("resource");
        resource->kind = MapAt(item, "responseKind").StringAt("kind");
        resource->namespaced = item.StringAt("scope") == "Namespaced";
        resource->is_stored = allows("list") && allows("watch");
        resource->is_listable = allows("list");
        resource->is_deletable = allows("delete");
        resource->is_preferred = seen.insert(resource->plural).second;
        resource->has_status = std::ranges::any_of(
            doc::Items(item, "subresources"),
            [](const Value& one) { return one.StringAt("subresource") == "status"; });
        all_.push_back(std::move(resource));
      }
    }
  }
}

ResourcePtr ApiResources::Find(std::string_view group, std::string_view version,
                               std::string_view plural) const {
  for (const ResourcePtr& one : all_) {
    if (one->plural == plural && one->group == group &&
        (version.empty() || one->version == version))
      return one;
  }
  return nullptr;
}

ResourcePtr ApiResources::Served(const ApiResource& resource) const {
  ResourcePtr same = Find(resource.group, resource.version, resource.plural);
  return same != nullptr ? same : Find(resource.group, {}, resource.plural);
}

ResourcePtr ApiResources::FindKind(std::string_view api_version, std::string_view kind) const {
  for (const ResourcePtr& one : all_) {
    if (one->kind == kind && (api_version.empty() || one->api_version() == api_version)) return one;
  }
  return nullptr;
}

std::vector<ResourcePtr> ApiResources::Matching(std::span<const match::Rule> rules,
                                                bool lists_only) const {
  std::vector<ResourcePtr> out;
  std::set<std::string> seen;
  for (const ResourcePtr& one : all_) {
    const auto has = [](const std::vector<std::string>& names, const std::string& name) {
      return names.empty() || std::ranges::any_of(names, [&](const std::string& item) {
               return item == name || item == "*";
             });
    };
    const auto is_named = [&](const match::ResourcePattern& pattern) {
      return (pattern.resource == one->plural ||
              (pattern.resource == "*" && one->is_stored && !IsBookkeeping(*one))) &&
             (pattern.subresource.empty() || pattern.subresource == "*");
    };
    const auto matches = [&](const match::Rule& rule) {
      return std::ranges::any_of(rule.resources, is_named) && has(rule.groups, one->group) &&
             has(rule.versions, one->version) &&
             rule.scope != (one->namespaced ? match::Scope::kCluster : match::Scope::kNamespaced);
    };
    if ((one->is_stored || (lists_only && one->is_listable)) &&
        std::ranges::any_of(rules, matches) && seen.insert(one->name()).second)
      out.push_back(one);
  }
  return out;
}

bool ApiResources::operator==(const ApiResources& other) const {
  return stale_ == other.stale_ &&
         std::ranges::equal(all_, other.all_,
                            [](const ResourcePtr& a, const ResourcePtr& b) { return *a == *b; });
}

bool IsBookkeeping(const ApiResource& resource) {
  const std::string& group = resource.group;
  return (group.empty() && resource.plural == "events") || group == "events.k8s.io" ||
         group == "coordination.k8s.io" || group == "wgpolicyk8s.io" || group == "openreports.io" ||
         group == "reports.kyverno.io";
}

bool IsSearchedForLabels(const ApiResource& resource) {
  return resource.is_preferred && resource.is_stored && resource.is_deletable &&
         (!IsBookkeeping(resource) || resource.plural == "leases");
}

}  // namespace portcullis::background

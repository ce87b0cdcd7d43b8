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
  discovery_.Add(discovery);
  for (const kube::DiscoveredResource& one :
       std::span(discovery_.resources()).subspan(all_.size())) {
    all_.push_back(std::make_shared<ApiResource>(ApiResource{
        .group = one.group,
        .version = one.version,
        .plural = one.plural,
        .kind = one.kind,
        .namespaced = one.namespaced,
        .is_stored = one.Allows("list") && one.Allows("watch"),
        .is_deletable = one.Allows("delete"),
        .is_preferred = one.is_preferred,
        .has_status = std::ranges::count(one.subresources, std::string_view("status")) != 0,
        .is_listable = one.Allows("list")}));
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
  return discovery_.stale_groups() == other.discovery_.stale_groups() &&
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
  // Kyverno gives an UpdateRequest the label of the objects that it will generate.
  if (resource.group == "kyverno.io" && resource.plural == "updaterequests") return false;
  return resource.is_preferred && resource.is_stored && resource.is_deletable &&
         (!IsBookkeeping(resource) || resource.plural == "leases");
}

}  // namespace portcullis::background

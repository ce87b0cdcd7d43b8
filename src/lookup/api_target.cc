// Checks that a policy may read an API resource, and builds the escaped URL path and query for the
// read. A `tenant` is the namespace to which a namespaced policy is confined.

#include "lookup/api_target.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "go/url.h"
#include "kube/api_client.h"

namespace portcullis::lookup {
namespace {

base::Error Forbidden(std::string text) { return {base::ErrorCode::kForbidden, std::move(text)}; }

// Returns true for /version and the paths of API discovery, such as /apis/apps/v1.
bool IsDiscovery(std::string_view path) {
  if (path.ends_with('/')) path.remove_suffix(1);
  if (path == "/version" || path == "/api" || path == "/api/v1" || path == "/apis") return true;
  return path.starts_with("/apis/") && std::ranges::count(path, '/') <= 3 && !path.contains("/.") &&
         path.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-./") ==
             std::string_view::npos;
}

}  // namespace

base::Result<void> CheckAllowed(const world::ApiName& name,
                                std::span<const AllowedLookUp> allowed) {
  const provider::ResourceName& resource = name.resource;
  const auto allows = [&](const AllowedLookUp& item) {
    if (item.resource == kEveryResource) return true;
    if (item.is_from_role && !resource.subresource.empty()) return false;
    return item.group == resource.group && item.resource == resource.resource &&
           (item.ns.empty() || item.ns == name.ns);
  };
  if (IsAlwaysAllowed(resource.group, resource.resource) || std::ranges::any_of(allowed, allows))
    return {};
  return Forbidden(LookUpName(resource.group, resource.resource) +
                   " cannot be looked up: " + kNotAllowed);
}

base::Result<std::string> ResourceTarget(const world::ApiName& name, std::string_view tenant) {
  const provider::ResourceName& resource = name.resource;
  for (const std::string_view part :
       {resource.group, resource.version, resource.resource, name.ns, name.name}) {
    if (part == "." || part == ".." || part.find_first_of("/%") != std::string_view::npos) {
      return Forbidden("invalid name \"" + std::string(part) + "\"");
    }
  }
  if (resource.version.empty() || resource.resource.empty() || resource.resource == "watch" ||
      resource.resource == "proxy") {
    return Forbidden("a version and a resource are required");
  }
  // Only `status` and `scale` are allowed. Other subresources run commands, read logs or reach into
  // Pods and Nodes.
  if (!resource.subresource.empty() && (name.name.empty() || (resource.subresource != "status" &&
                                                              resource.subresource != "scale"))) {
    return Forbidden("the subresource " + std::string(resource.subresource) +
                     " cannot be looked up");
  }
  const bool is_namespace = resource.group.empty() && resource.resource == "namespaces";
  if (!tenant.empty() && (is_namespace ? name.name : name.ns) != tenant) {
    return Forbidden("a policy in namespace " + std::string(tenant) +
                     " can read only that namespace");
  }
  std::string out = kube::CollectionPath(resource.group, resource.version, resource.resource,
                                         is_namespace ? "" : name.ns);
  for (const std::string_view part : {name.name, resource.subresource}) {
    if (!part.empty()) out += "/" + go::PathEscape(part);
  }
  return out;
}

base::Result<std::string> PathTarget(std::string_view url_path, std::string_view tenant,
                                     std::span<const AllowedLookUp> allowed) {
  const std::size_t question = url_path.find('?');
  const std::string_view written = url_path.substr(0, question);
  if (tenant.empty() && IsDiscovery(written)) return std::string(written);
  world::ApiName name;
  if (!world::ReadApiPath(written, &name))
    return Forbidden(std::string(written) + " is not the path of an API resource");
  PC_ASSIGN(const std::string object, go::PathUnescape(name.name));
  name.name = object;
  PC_TRY(CheckAllowed(name, allowed));
  PC_ASSIGN(std::string out, ResourceTarget(name, tenant));
  if (question == std::string_view::npos) return out;
  // A malformed parameter is an error, because the query parser would silently drop it, and it
  // might be a selector.
  const std::string_view query = url_path.substr(question + 1);
  if (query.contains(';') || !go::QueryUnescape(query).ok())
    return Forbidden("invalid query " + std::string(query));
  char separator = '?';
  for (const auto& [key, value] : go::ParseQuery(query)) {
    if (key == "watch") return Forbidden("a policy cannot watch");
    out += std::exchange(separator, '&') + go::QueryEscape(key) + "=" + go::QueryEscape(value);
  }
  return out;
}

}  // namespace portcullis::lookup

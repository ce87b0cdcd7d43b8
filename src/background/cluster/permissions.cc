#include "background/cluster/permissions.h"

#include <algorithm>
#include <memory>

#include "background/cluster/objects.h"
#include "controllers/permissions.h"

namespace portcullis::background {

using doc::Value;

base::Result<bool> IsAllowed(ClusterClient& client, std::string_view user, std::string_view verb,
                             const ObjectRef& object) {
  controllers::Permission permission;
  permission.resource.group = object.resource->group;
  permission.resource.resource = object.resource->plural;
  permission.ns = object.ns;
  permission.name = object.name;
  const controllers::PermissionReview review(permission, verb, user);
  base::Arena arena;
  const kube::ApiAnswer answer =
      client.Call({.target = review.target, .method = "POST", .body = review.body}, arena);
  if (!answer.ok()) return ErrorOf("check permissions", answer);
  return BoolAt(answer.object, {"status", "allowed"});
}

base::Result<std::vector<ResourcePtr>> DeletableResources(ClusterClient& client) {
  base::Arena arena;
  // In a namespace that does not exist, only cluster-wide bindings count.
  const kube::ApiAnswer answer =
      client.Call({.target = "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews",
                   .method = "POST",
                   .body = R"({"spec":{"namespace":"portcullis-no-namespace"}})"},
                  arena);
  if (!answer.ok()) return ErrorOf("check permissions", answer);
  const auto allows = [&](const ApiResource& resource, std::string_view verb) {
    return std::ranges::any_of(
        doc::Items(MapAt(answer.object, "status"), "resourceRules"), [&](const Value& rule) {
          const auto has = [&](std::string_view list, std::string_view name) {
            return std::ranges::any_of(doc::Items(rule, list), [name](const Value& item) {
              return item.is_string() && (item.as_string() == name || item.as_string() == "*");
            });
          };
          return has("verbs", verb) && has("apiGroups", resource.group) &&
                 has("resources", resource.plural) && doc::Items(rule, "resourceNames").empty();
        });
  };
  std::vector<ResourcePtr> out;
  const std::shared_ptr<const ApiResources> served = client.resources();
  for (const ResourcePtr& one : served->all()) {
    if (IsSearchedForLabels(*one) && allows(*one, "list") && allows(*one, "watch") &&
        allows(*one, "delete"))
      out.push_back(one);
  }
  return out;
}

}  // namespace portcullis::background

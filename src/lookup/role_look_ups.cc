#include "lookup/role_look_ups.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "doc/accessors.h"
#include "doc/path.h"

namespace portcullis::lookup {

// These labels are the aggregation selectors of Kyverno's own ClusterRole and of the one in our
// chart.
bool IsForKyvernoAdmission(const doc::Value& role) {
  const doc::Value* labels = doc::LookupKeys(role, {"metadata", "labels"});
  if (labels == nullptr) return false;
  return labels->StringAt("rbac.kyverno.io/aggregate-to-admission-controller") == "true" ||
         (labels->StringAt("app.kubernetes.io/component") == "admission-controller" &&
          labels->StringAt("app.kubernetes.io/instance") == "kyverno" &&
          labels->StringAt("app.kubernetes.io/part-of") == "kyverno");
}

std::vector<AllowedLookUp> LookUpsOfRoles(const CachedKind& cluster_roles) {
  const auto reads = [](std::string_view verb) {
    return verb == "get" || verb == "list" || verb == "*";
  };
  std::set<std::pair<std::string_view, std::string_view>> named;
  for (const auto& role : cluster_roles.objects) {
    if (!IsForKyvernoAdmission(role->value)) continue;
    for (const doc::Value& rule : doc::Items(role->value, "rules")) {
      if (std::ranges::none_of(doc::StringViewsAt(rule, "verbs"), reads)) continue;
      for (const std::string_view group : doc::StringViewsAt(rule, "apiGroups")) {
        for (const std::string_view resource : doc::StringViewsAt(rule, "resources"))
          named.emplace(group, resource);
      }
    }
  }
  std::vector<AllowedLookUp> out;
  for (const auto& [group, resource] : named) {
    if (group == "*" || resource.find_first_of("*/") != std::string_view::npos ||
        IsSecrets(group, resource))
      continue;
    out.push_back({std::string(group), std::string(resource), {}, /*is_from_role=*/true});
  }
  return out;
}

}  // namespace portcullis::lookup

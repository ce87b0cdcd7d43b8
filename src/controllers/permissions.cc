#include "controllers/permissions.h"

#include <cstddef>

#include "base/join.h"
#include "go/text.h"

namespace portcullis::controllers {

Permission CleanupPermission(const KindResource& resource, const std::string& ns) {
  return {.resource = resource,
          .verbs = {"delete", "list"},
          .ns = ns,
          .kind = resource.resource,
          .is_for_cleanup = true};
}

Permission TtlPermission(const KindResource& resource) {
  Permission out = CleanupPermission(resource);
  out.verbs.emplace_back("watch");
  return out;
}

bool CleanupAccountNeeds(const Permission& permission, std::string_view verb, bool kyverno_compat) {
  // Kyverno's cleanup controller may always read Namespaces, so its users grant only `delete`.
  const bool reads_anyway = kyverno_compat && permission.resource.group.empty() &&
                            permission.resource.resource == "namespaces";
  return permission.is_for_cleanup && (verb == "delete" || !reads_anyway);
}

std::string MissingPermissionText(const Permission& permission, std::string_view account,
                                  const std::vector<std::string_view>& verbs) {
  std::string out;
  if (permission.is_for_cleanup) {
    out.append("cleanup controller has no permission to ").append(verbs.front());
    return out + " kind " + permission.kind;
  }
  if (!permission.field.empty()) out = "path: " + permission.field + ".: ";
  if (permission.field.ends_with(".targets")) {
    out += "auth check fails, additional privileges are required for the service account '";
    out.append(account).append("': ");
  }
  out.append(account).append(" requires permissions ").append(base::Join(verbs, ","));
  out += " for resource " + permission.kind;
  return permission.ns.empty() ? out : out + " in namespace " + permission.ns;
}

PermissionReview::PermissionReview(const Permission& permission, std::string_view verb,
                                   std::string_view account)
    : target(account.empty() ? "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
                             : "/apis/authorization.k8s.io/v1/subjectaccessreviews"),
      body(R"({"spec":{)") {
  if (!account.empty()) {
    body += R"("user":)" + go::GoJsonString(account) + R"(,"groups":["system:authenticated")";
    if (constexpr std::string_view kPrefix = "system:serviceaccount:";
        account.starts_with(kPrefix)) {
      account.remove_prefix(kPrefix.size());
      body += R"(,"system:serviceaccounts",)";
      body += go::GoJsonString(
          std::string("system:serviceaccounts:").append(account.substr(0, account.find(':'))));
    }
    body += "],";
  }
  const std::string_view resource = permission.resource.resource;
  const std::size_t slash = resource.find('/');
  body += R"("resourceAttributes":{"verb":)" + go::GoJsonString(verb) + R"(,"group":)" +
          go::GoJsonString(permission.resource.group) + R"(,"resource":)" +
          go::GoJsonString(resource.substr(0, slash)) + R"(,"subresource":)" +
          go::GoJsonString(slash == std::string_view::npos ? "" : resource.substr(slash + 1)) +
          R"(,"namespace":)" + go::GoJsonString(permission.ns) + R"(,"name":)" +
          go::GoJsonString(permission.name) + "}}}";
}

}  // namespace portcullis::controllers

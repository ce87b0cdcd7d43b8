#include "webhooks/recovery.h"

#include <algorithm>
#include <vector>

#include "base/join.h"
#include "webhooks/risks.h"

namespace portcullis::webhooks {
namespace {

bool RuleReachesNodes(const match::Rule& rule) {
  const auto all_of = [](const char* group, const char* resource) {
    return match::Rule{{group}, {"*"}, {{resource, "*"}}, {}, 0xFF, match::Scope::kCluster};
  };
  static const auto& kOfNodes =
      *new std::vector{all_of("", "nodes"), all_of("storage.k8s.io", "csinodes"),
                       all_of("certificates.k8s.io", "certificatesigningrequests")};
  return std::ranges::any_of(kOfNodes, [&](const match::Rule& one) { return Overlap(rule, one); });
}

}  // namespace

bool ReachesNodes(std::span<const match::Rule> rules) {
  return std::ranges::any_of(rules, RuleReachesNodes);
}

bool ReachesNodesByWildcard(std::span<const match::Rule> rules) {
  return std::ranges::any_of(rules, [](const match::Rule& rule) {
    const auto is_named = [](const match::ResourcePattern& one) { return one.resource != "*"; };
    if (std::ranges::all_of(rule.resources, is_named)) return false;
    match::Rule wildcards = rule;
    std::erase_if(wildcards.resources, is_named);
    return RuleReachesNodes(wildcards);
  });
}

bool IsByNode(const match::AdmissionRequest& request) {
  return std::ranges::any_of(doc::Items(request.user_info, "groups"), [](const doc::Value& group) {
    return group.is_string() &&
           (group.as_string() == "system:nodes" || group.as_string() == "system:bootstrappers");
  });
}

std::string NodeSetupCondition(const std::set<std::string>& system_namespaces) {
  const std::string accounts = base::Join(system_namespaces, ", ", [](const std::string& ns) {
    return "'system:serviceaccounts:" + ns + "'";
  });
  // The control planes of EKS and AKS use their own user names.
  return "!has(request.namespace) && "
         "(request.userInfo.username.startsWith('system:serviceaccount:') ? "
         "request.userInfo.groups.exists(g, g in [" +
         accounts +
         "]) || request.resource.resource == 'nodes' && oldObject != null && "
         "has(oldObject.spec) && has(oldObject.spec.taints) : "
         "['system:', 'eks:', 'aksService'].exists(p, request.userInfo.username.startsWith(p)))";
}

}  // namespace portcullis::webhooks

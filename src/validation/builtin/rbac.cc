// The API server's validation rules for Roles, ClusterRoles and their bindings. Most functions are
// named after what they check, and the rule table below (see rules.h) applies them to fields.

#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

constexpr std::string_view kRbacGroup = "rbac.authorization.k8s.io";

bool InClusterKind(const Node& node) { return node.Root()["kind"].Text().starts_with("Cluster"); }

void PolicyRule(const Node& rule) {
  if (const Node urls = rule["nonResourceURLs"]) {
    if (!InClusterKind(rule)) urls.Invalid("namespaced rules cannot apply to non-resource URLs");
    if (rule.CountSet("apiGroups resources resourceNames") != 0)
      urls.Invalid("rules cannot apply to both regular resources and non-resource URLs");
    return;
  }
  if (!rule["apiGroups"])
    rule["apiGroups"].Required("resource rules must supply at least one api group");
  if (!rule["resources"])
    rule["resources"].Required("resource rules must supply at least one resource");
}

void RoleSelectors(const Node& selectors) {
  for (const Node& selector : selectors.Each()) {
    Selector(selector);
    if (selector.HasErrors()) selector.Report(Reason::kInvalid, "null", "invalid label selector.");
  }
}

void RoleKind(const Node& kind) {
  const std::string_view kinds = InClusterKind(kind) ? "ClusterRole" : "Role ClusterRole";
  if (!IsOneOf(kind.Text(), kinds)) kind.NotSupported(kinds);
}

void Subject(const Node& subject) {
  const Node group = subject["apiGroup"];
  if (IsOneOf(subject["kind"].Text(), "User Group") && group != kRbacGroup)
    group.NotSupported(kRbacGroup);
  if (subject["kind"] != "ServiceAccount") return;
  if (!group.IsEmpty()) group.NotSupported("");
  if (!subject["name"].IsEmpty()) Subdomain(subject["name"]);
  if (InClusterKind(subject)) NotEmpty(subject["namespace"]);
}

constexpr Rule kRbacRows[] = {
    {"PolicyRule", "verbs", kRequired},
    {"PolicyRule", PolicyRule},
    {"AggregationRule", "clusterRoleSelectors", kRequired, RoleSelectors,
     "at least one clusterRoleSelector required if aggregationRule is non-nil"},
    {"RoleRef", "apiGroup", kAlways, kRbacGroup},
    {"RoleRef", "kind", kAlways, RoleKind},
    {"RoleRef", "name", kRequired, PathSegment},
    {"Subject", "name", kRequired},
    {"Subject", "kind", kAlways, "ServiceAccount User Group"},
    {"Subject", Subject},
};

}  // namespace

constinit const RuleTable kRbacRules{"rbac.v1", kRbacRows};

}  // namespace portcullis::validation

#include "migrate/grants.h"

#include <algorithm>
#include <cstddef>

#include "base/join.h"
#include "match/match_resources.h"

namespace portcullis::migrate {
namespace {

// Returns the service accounts of the Portcullis chart that take over the work of one of Kyverno's
// components.
std::vector<std::string_view> SuccessorsOf(Component component) {
  switch (component) {
    case Component::kAdmission:
      return {"portcullis"};
    case Component::kBackground:
      return {"portcullis-controllers"};
    case Component::kCleanup:
      return {"portcullis-controllers", "portcullis-cleanup"};
    default:
      return {"portcullis", "portcullis-controllers"};
  }
}

// Returns whether the chart of Portcullis aggregates this ClusterRole. The conditions repeat the
// selectors of the chart's template `portcullis.aggregate`.
bool IsAggregatedByChart(const Value& role, Component component) {
  const Value labels = LabelsOf(role);
  const std::string name(ComponentName(component));
  return labels.StringAt("rbac.kyverno.io/aggregate-to-" + name) == "true" ||
         (labels.StringAt("app.kubernetes.io/component") == name &&
          labels.StringAt("app.kubernetes.io/instance") == "kyverno" &&
          labels.StringAt("app.kubernetes.io/part-of") == "kyverno");
}

// Returns true if the ClusterRole `role` aggregates the ClusterRole `part`.
bool Gathers(const Value& role, const Value& part) {
  return std::ranges::any_of(
      doc::Items(MapAt(role, "aggregationRule"), "clusterRoleSelectors"),
      [&](const Value& selector) {
        return match::LabelSelector::Compile(selector).Matches(LabelsOf(part));
      });
}

// Returns true if the RBAC rule is only for Kyverno's own API groups, or only for Events.
bool IsBookkeepingRule(const Value& rule) {
  const std::vector<std::string> groups = StringsAt(rule, "apiGroups");
  // The chart of Portcullis has its own rules for Events.
  return std::ranges::all_of(groups, IsKyvernosOwnGroup) ||
         StringsAt(rule, "resources") == std::vector<std::string>{"events"};
}

}  // namespace

bool IsKyvernosOwnGroup(std::string_view group) {
  constexpr std::string_view kGroups[] = {
      "kyverno.io",           "policies.kyverno.io",  "reports.kyverno.io",
      "wgpolicyk8s.io",       "openreports.io",       "admissionregistration.k8s.io",
      "apiextensions.k8s.io", "authorization.k8s.io", "coordination.k8s.io"};
  return std::ranges::count(kGroups, group) != 0;
}

provider::UserInfo Grants::UserOf(Component component) const {
  const Kyverno& kyverno = found_.kyverno;
  provider::UserInfo out;
  out.username = "system:serviceaccount:" + kyverno.ns + ":" + kyverno[component]->account();
  out.groups = {"system:serviceaccounts:" + kyverno.ns, "system:serviceaccounts",
                "system:authenticated"};
  return out;
}

bool Grants::Names(const Value& binding, Component component) const {
  const Kyverno& kyverno = found_.kyverno;
  if (!kyverno.Uses(component)) return false;
  return std::ranges::any_of(doc::Items(binding, "subjects"), [&](const Value& subject) {
    const std::string_view kind = subject.StringAt("kind");
    const std::string_view name = subject.StringAt("name");
    if (!name.starts_with("system:serviceaccount"))
      return kind == "ServiceAccount" && name == kyverno[component]->account() &&
             subject.StringAt("namespace", MetadataField(binding, "namespace")) == kyverno.ns;
    const provider::UserInfo user = UserOf(component);
    return name == (kind == "Group" ? user.groups.front() : user.username);
  });
}

void Grants::AddBinding(const Value& binding) {
  const Value role = MapAt(binding, "roleRef");
  if (role.StringAt("kind") == "ClusterRole" && !found_.kyverno.Owns(binding))
    still_bound_.emplace(role.StringAt("name"));
  const bool names_kyverno =
      std::ranges::any_of(kComponents, [&](Component one) { return Names(binding, one); });
  const bool names_everybody =
      std::ranges::any_of(doc::Items(binding, "subjects"), [](const Value& subject) {
        return subject.StringAt("name") == "system:authenticated" ||
               subject.StringAt("name") == "system:serviceaccounts";
      });
  if (!names_kyverno && !names_everybody) return;
  authorizer_.Add(binding);
  if (const std::string_view ns = MetadataField(binding, "namespace"); !ns.empty())
    namespaces_.emplace(ns);
  if (names_kyverno) bindings_.push_back(doc::DeepCopy(arena_, binding));
}

base::Result<void> Grants::Read(background::ClusterClient& client) {
  const auto add_role = [this](const Value& role) {
    authorizer_.Add(role);
    for (const Value& rule : doc::Items(role, "rules")) {
      for (std::string& name : StringsAt(rule, "resourceNames")) names_.insert(std::move(name));
    }
  };
  PC_TRY(ListAll(client, kRbacGroup, "clusterroles", {}, [&](const Value& role) {
    add_role(role);
    cluster_roles_[NameOf(role)] = doc::DeepCopy(arena_, role);
  }));
  for (const std::string_view plural : {"clusterrolebindings", "rolebindings"})
    PC_TRY(ListAll(client, kRbacGroup, plural, {}, std::bind_front(&Grants::AddBinding, this)));
  return ListAll(client, kRbacGroup, "roles", {}, [&](const Value& role) {
    if (namespaces_.contains(std::string(MetadataField(role, "namespace")))) add_role(role);
  });
}

bool Grants::Allows(Component component, const Access& access) const {
  if (!found_.kyverno.Uses(component)) return false;
  provider::AuthorizationRequest request;
  request.user = UserOf(component);
  request.verb = access.verb;
  request.api_group = access.group;
  const std::size_t slash = access.resource.find('/');
  request.resource = access.resource.substr(0, slash);
  if (slash != std::string_view::npos) request.subresource = access.resource.substr(slash + 1);
  request.ns = access.ns;
  request.name = access.name;
  return authorizer_.Authorize(request).answer == provider::AuthorizationDecision::Answer::kAllow;
}

const Value* Grants::OwnRoleOf(const Value& binding) const {
  const auto role = cluster_roles_.find(MapAt(binding, "roleRef").StringAt("name"));
  return binding.StringAt("kind") == "ClusterRoleBinding" && role != cluster_roles_.end() &&
                 found_.kyverno.Owns(role->second)
             ? &role->second
             : nullptr;
}

std::vector<Value> Grants::RulesToCopy(Component component, Findings& findings) const {
  std::vector<Value> out;
  for (const Value& binding : bindings_) {
    const Value* bound = OwnRoleOf(binding);
    if (bound == nullptr || !Names(binding, component)) continue;
    for (const auto& [name, role] : cluster_roles_) {
      const bool is_part =
          &role == bound ? role.Find("aggregationRule") == nullptr : Gathers(*bound, role);
      const bool is_own = is_part && found_.kyverno.Owns(role);
      if (!is_part || (!is_own && IsAggregatedByChart(role, component))) continue;
      const bool is_core = is_own && name.ends_with(":core");
      for (const Value& rule : doc::Items(role, "rules")) {
        if (rule.Find("resources") == nullptr || (is_core && IsBookkeepingRule(rule)) ||
            std::ranges::any_of(out, std::bind_front(doc::DataEqual, rule)))
          continue;
        out.push_back(rule);
        if (!is_core)
          findings.Note("role-copied", "RBAC",
                        "these roles apply only through Kyverno's installation; controllers.yaml "
                        "has their rules",
                        Describe(role));
      }
    }
  }
  return out;
}

std::vector<Value> Grants::CopyBindings(base::Arena& arena, Findings& findings) const {
  std::vector<Value> out;
  for (const Value& binding : bindings_) {
    const Value role = MapAt(binding, "roleRef");
    const bool is_in_chart = role.StringAt("kind") == "Role" || role.StringAt("name") == "view";
    if (OwnRoleOf(binding) != nullptr || (is_in_chart && found_.kyverno.Owns(binding))) continue;
    std::set<std::string_view> accounts;
    for (const Component component : kComponents) {
      if (!Names(binding, component)) continue;
      for (const std::string_view account : SuccessorsOf(component)) accounts.insert(account);
    }
    doc::ListBuilder subjects;
    for (const std::string_view account : accounts)
      subjects.Add(MapWithoutUnset(
          arena,
          {{"kind", "ServiceAccount"}, {"name", account}, {"namespace", found_.portcullis.ns}}));
    const Value metadata =
        MapWithoutUnset(arena, {{"name", "portcullis:" + NameOf(binding)},
                                {"namespace", MetadataField(binding, "namespace")}});
    out.push_back(MapWithoutUnset(arena, {{"apiVersion", binding.StringAt("apiVersion")},
                                          {"kind", binding.StringAt("kind")},
                                          {"metadata", metadata},
                                          {"roleRef", role},
                                          {"subjects", subjects.Build(arena)}}));
    findings.Note("binding-copied",
                  std::string(role.StringAt("kind")).append(" ").append(role.StringAt("name")),
                  "it is bound to Kyverno by name; rbac.yaml binds it to " + base::Join(accounts),
                  Describe(binding));
  }
  return out;
}

bool Grants::HasUserRoles() const {
  return std::ranges::any_of(cluster_roles_, [this](const auto& role) {
    return LabelsOf(role.second).Find("rbac.authorization.k8s.io/aggregate-to-admin") != nullptr &&
           found_.kyverno.Owns(role.second);
  });
}

std::vector<std::string> Grants::OwnRoleNames() const {
  std::vector<std::string> out;
  for (const Value& binding : bindings_) {
    if (const Value* role = OwnRoleOf(binding)) out.push_back(NameOf(*role));
  }
  return out;
}

}  // namespace portcullis::migrate

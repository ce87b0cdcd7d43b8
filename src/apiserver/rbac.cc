#include "apiserver/rbac.h"

#include <algorithm>
#include <utility>

#include "base/join.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "go/text.h"

namespace portcullis::apiserver {
namespace {

using provider::AuthorizationDecision;
using provider::AuthorizationRequest;

bool HasOrAny(const std::vector<std::string>& list, std::string_view item) {
  return std::ranges::contains(list, "*") || std::ranges::contains(list, item);
}

bool CoversPath(const std::vector<std::string>& paths, std::string_view path) {
  return std::any_of(paths.begin(), paths.end(), [&](const std::string& pattern) {
    if (pattern == "*" || pattern == path) return true;
    return pattern.ends_with('*') &&
           path.starts_with(std::string_view(pattern).substr(0, pattern.size() - 1));
  });
}

bool RuleCovers(const RbacRule& rule, const AuthorizationRequest& request) {
  if (!HasOrAny(rule.verbs, request.verb)) return false;
  if (!request.resource_request) return CoversPath(rule.paths, request.path);
  if (!HasOrAny(rule.groups, request.api_group)) return false;
  std::string resource = request.resource;
  if (!request.subresource.empty()) resource += "/" + request.subresource;
  const bool covered = HasOrAny(rule.resources, resource) ||
                       (!request.subresource.empty() &&
                        std::ranges::contains(rule.resources, "*/" + request.subresource));
  return covered && (rule.names.empty() || std::ranges::contains(rule.names, request.name));
}

template <typename Groups>
bool Applies(const RbacSubject& subject, const RbacBinding& binding, std::string_view username,
             const Groups& groups) {
  const std::string_view kind = subject.kind;  // a view compares the lengths first
  if (kind == "User") return username == subject.name;
  if (kind == "Group") {
    return std::find(groups.begin(), groups.end(), subject.name) != groups.end();
  }
  constexpr std::string_view kAccount = "system:serviceaccount:";
  if (kind != "ServiceAccount" || !username.starts_with(kAccount)) return false;
  const std::string& ns = subject.ns.empty() ? binding.ns : subject.ns;
  username.remove_prefix(kAccount.size());
  return !ns.empty() && username.starts_with(ns) && username.substr(ns.size()).starts_with(':') &&
         username.substr(ns.size() + 1) == subject.name;
}

std::string AllowedBy(const RbacBinding& binding, const RbacSubject& subject) {
  std::string who = subject.name;
  if (subject.kind == "ServiceAccount") who += "/" + (subject.ns.empty() ? binding.ns : subject.ns);
  return "RBAC: allowed by " +
         std::string(binding.cluster ? "ClusterRoleBinding " : "RoleBinding ") +
         go::GoQuote(binding.cluster ? binding.name : binding.name + "/" + binding.ns) + " of " +
         binding.role_kind + " " + go::GoQuote(binding.role_name) + " to " + subject.kind + " " +
         go::GoQuote(who);
}

std::string MissingRole(const RbacBinding& binding) {
  if (binding.role_kind != "Role" && binding.role_kind != "ClusterRole") {
    return "unsupported role reference kind: " + go::GoQuote(binding.role_kind);
  }
  return std::string(binding.role_kind == "Role" ? "role" : "clusterrole") +
         ".rbac.authorization.k8s.io " + go::GoQuote(binding.role_name) + " not found";
}

// Several errors as Kubernetes joins them: each once, in brackets.
std::string JoinErrors(const std::vector<std::string>& errors) {
  if (errors.size() == 1) return errors[0];
  return "[" + base::Join(errors) + "]";
}

const RbacRole* FindIn(const std::vector<RbacRole>& roles, const RbacBinding& binding) {
  const bool cluster = binding.role_kind == "ClusterRole";
  if (!cluster && binding.role_kind != "Role") return nullptr;
  for (const RbacRole& role : roles) {
    if (role.cluster == cluster && role.name == binding.role_name &&
        (cluster || role.ns == binding.ns)) {
      return &role;
    }
  }
  return nullptr;
}

constexpr int kMaxGathered = 8;  // `admin` gathers `edit`, which gathers `view`

// A Role or RoleBinding that names no namespace stands in `default`.
std::string_view RbacNamespace(const doc::Value& object) {
  const std::string_view ns = doc::MapAt(object, "metadata").StringAt("namespace");
  return ns.empty() ? "default" : ns;
}

}  // namespace

RbacBinding ReadBinding(const doc::Value& object, bool cluster) {
  RbacBinding binding;
  binding.cluster = cluster;
  binding.name = doc::MapAt(object, "metadata").StringAt("name");
  if (!cluster) binding.ns = RbacNamespace(object);
  binding.role_kind = doc::MapAt(object, "roleRef").StringAt("kind");
  binding.role_name = doc::MapAt(object, "roleRef").StringAt("name");
  binding.subjects.reserve(doc::Items(object, "subjects").size());
  for (const doc::Value& subject : doc::Items(object, "subjects")) {
    binding.subjects.push_back({std::string(subject.StringAt("kind")),
                                std::string(subject.StringAt("namespace")),
                                std::string(subject.StringAt("name"))});
  }
  return binding;
}

void VisitRoleOf(const RbacBinding& binding, std::string_view request_ns,
                 provider::Authorizer::RoleVisitor visit) {
  if (binding.role_kind == "ClusterRole" && (binding.cluster || binding.ns == request_ns))
    visit({}, binding.role_name);
  if (binding.role_kind == "Role" && !binding.cluster) visit(binding.ns, binding.role_name);
}

RbacAuthorizer RbacAuthorizer::WithoutBuiltins() {
  RbacAuthorizer out;
  out.has_builtins_ = false;
  return out;
}

const RbacObjects& RbacAuthorizer::builtins() const {
  static const RbacObjects kNone{};
  return has_builtins_ ? BuiltinRbac() : kNone;
}

bool RbacAuthorizer::Add(const doc::Value& object) {
  const std::string_view kind = object.StringAt("kind");
  if (!object.StringAt("apiVersion").starts_with("rbac.authorization.k8s.io/")) return false;
  if (kind == "RoleBinding" || kind == "ClusterRoleBinding") {
    AddBinding(ReadBinding(object, kind == "ClusterRoleBinding"));
    return true;
  }
  if (kind != "Role" && kind != "ClusterRole") return false;
  AddRole(kind == "Role" ? RbacNamespace(object) : "",
          doc::MapAt(object, "metadata").StringAt("name"), doc::Items(object, "rules"));
  RbacRole& role = own_.roles.back();
  role.labels = doc::DeepCopy(own_.arena, match::LabelsOf(object));
  if (const doc::Value* aggregation = doc::Member(object, "aggregationRule")) {
    for (const doc::Value& selector : doc::Items(*aggregation, "clusterRoleSelectors")) {
      role.gathers.push_back(match::LabelSelector::Compile(selector));
    }
  }
  return true;
}

void RbacAuthorizer::AddBinding(RbacBinding binding) {
  own_.bindings.push_back(std::move(binding));
}

void RbacAuthorizer::AddRole(std::string_view ns, std::string_view name,
                             std::span<const doc::Value> rules) {
  RbacRole& role = own_.roles.emplace_back();
  role.cluster = ns.empty();
  role.ns = ns;
  role.name = name;
  for (const doc::Value& item : rules) {
    role.rules.push_back({doc::StringsAt(item, "verbs"), doc::StringsAt(item, "apiGroups"),
                          doc::StringsAt(item, "resources"), doc::StringsAt(item, "resourceNames"),
                          doc::StringsAt(item, "nonResourceURLs")});
  }
}

const RbacRole* RbacAuthorizer::FindRole(const RbacBinding& binding) const {
  const RbacRole* own = FindIn(own_.roles, binding);
  return own != nullptr ? own : FindIn(builtins().roles, binding);
}

bool RbacAuthorizer::Covers(const RbacRole& role, const AuthorizationRequest& request,
                            int depth) const {
  const auto covers = [&](const RbacRule& rule) { return RuleCovers(rule, request); };
  if (std::any_of(role.rules.begin(), role.rules.end(), covers)) return true;
  if (role.gathers.empty() || depth > kMaxGathered) return false;
  for (const std::vector<RbacRole>* roles : {&own_.roles, &builtins().roles}) {
    for (const RbacRole& other : *roles) {
      if (!other.cluster || &other == &role) continue;
      const bool gathered = std::any_of(
          role.gathers.begin(), role.gathers.end(),
          [&](const match::LabelSelector& selector) { return selector.Matches(other.labels); });
      if (gathered && Covers(other, request, depth + 1)) return true;
    }
  }
  return false;
}

bool RbacAuthorizer::IsReplaced(const RbacBinding& builtin) const {
  return std::any_of(own_.bindings.begin(), own_.bindings.end(), [&](const RbacBinding& own) {
    return own.cluster == builtin.cluster && own.ns == builtin.ns && own.name == builtin.name;
  });
}

AuthorizationDecision RbacAuthorizer::Authorize(const AuthorizationRequest& request) const {
  AuthorizationDecision out;
  if (std::ranges::contains(request.user.groups, "system:masters")) {
    out.answer = AuthorizationDecision::Answer::kAllow;
    return out;
  }
  std::vector<std::string> errors;
  const auto allows = [&](const RbacBinding& binding) {
    const auto subject =
        std::find_if(binding.subjects.begin(), binding.subjects.end(), [&](const RbacSubject& s) {
          return Applies(s, binding, request.user.username, request.user.groups);
        });
    if (subject == binding.subjects.end()) return false;
    const RbacRole* role = FindRole(binding);
    if (role == nullptr) {
      std::string error = MissingRole(binding);
      if (!std::ranges::contains(errors, error)) errors.push_back(std::move(error));
      return false;
    }
    if (!Covers(*role, request, 0)) return false;
    out.answer = AuthorizationDecision::Answer::kAllow;
    out.reason = AllowedBy(binding, *subject);
    return true;
  };
  // Cluster-wide bindings are looked at first, as Kubernetes does: the reason names the first hit.
  for (const bool cluster : {true, false}) {
    if (!cluster && request.ns.empty()) break;
    const auto concerns = [&](const RbacBinding& binding) {
      return binding.cluster == cluster && (cluster || binding.ns == request.ns);
    };
    for (const RbacBinding& binding : own_.bindings) {
      if (concerns(binding) && allows(binding)) return out;
    }
    for (const RbacBinding& binding : builtins().bindings) {
      if (concerns(binding) && !IsReplaced(binding) && allows(binding)) return out;
    }
  }
  if (!errors.empty()) out.reason = "RBAC: " + JoinErrors(errors);
  return out;
}

void RbacAuthorizer::VisitRolesIn(std::string_view request_ns, std::string_view username,
                                  std::span<const std::string_view> groups,
                                  RoleVisitor visit) const {
  const auto visit_binding = [&](const RbacBinding& binding, bool is_builtin) {
    const bool applies = std::any_of(
        binding.subjects.begin(), binding.subjects.end(),
        [&](const RbacSubject& subject) { return Applies(subject, binding, username, groups); });
    if (applies && !(is_builtin && IsReplaced(binding))) VisitRoleOf(binding, request_ns, visit);
  };
  for (const RbacBinding& binding : own_.bindings) visit_binding(binding, false);
  for (const RbacBinding& binding : builtins().bindings) visit_binding(binding, true);
}

}  // namespace portcullis::apiserver

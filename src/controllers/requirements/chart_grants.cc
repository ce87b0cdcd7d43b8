// Turns what policies require, such as RBAC rules and lookups, into values of the Helm chart, and
// checks whether given values meet a requirement. A "grant" is one such change of the values.

#include "controllers/requirements/chart_grants.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/join.h"
#include "controllers/requirements/gaps.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/literals.h"
#include "json/json.h"
#include "lookup/look_ups.h"
#include "yaml/yaml.h"

namespace portcullis::controllers {
namespace {

using doc::Value;

// Returns whether the resource is one of the common ones in Kubernetes' ClusterRole `view`.
bool IsInView(const KindResource& resource) {
  constexpr std::string_view kViewed[] = {"configmaps",
                                          "endpoints",
                                          "limitranges",
                                          "persistentvolumeclaims",
                                          "pods",
                                          "replicationcontrollers",
                                          "resourcequotas",
                                          "serviceaccounts",
                                          "services",
                                          "apps/daemonsets",
                                          "apps/deployments",
                                          "apps/replicasets",
                                          "apps/statefulsets",
                                          "autoscaling/horizontalpodautoscalers",
                                          "batch/cronjobs",
                                          "batch/jobs",
                                          "networking.k8s.io/ingresses",
                                          "networking.k8s.io/networkpolicies",
                                          "policy/poddisruptionbudgets"};
  return std::ranges::count(kViewed, lookup::LookUpName(resource.group, resource.resource)) != 0;
}

// Returns true if the chart grants this verb as soon as the controller is enabled.
bool IsGrantedWithController(const Requirement& rule, std::string_view verb) {
  const KindResource& resource = rule.permission.resource;
  if (rule.permission.is_for_cleanup || (verb != "get" && verb != "list" && verb != "watch"))
    return false;
  return lookup::IsAlwaysAllowed(resource.group, resource.resource) ||
         (!rule.controller->deletes && IsInView(resource));
}

bool ListsOrHasAll(const Value& list, std::string_view wanted) {
  return std::ranges::any_of(doc::StringsOf<std::string_view>(list),
                             [&](std::string_view one) { return one == wanted || one == "*"; });
}

doc::Path ChartPathOf(const Requirement& requirement) {
  switch (requirement.type) {
    using enum Requirement::Type;
    case kLookUp:
      return {"lookUp"};
    case kParameters:
      return {"parameters"};
    case kTriggerRead:
      return {"triggerReads"};
    case kExceptionNamespace:
      return {"exceptionNamespaces"};
    case kHost:
      return {"allowHTTP"};
    case kTenantsHttp:
      return {"allowHTTPInNamespacedPolicies"};
    case kRegistry:
      return {"registry", "enabled"};
    case kRegistrySecret:
      return {"registry", "secrets"};
    case kCloudProvider:
      return {"registry", "providers"};
    case kKmsKey:
      return {"allowKMS"};
    case kController:
      return {"controllers", std::string(requirement.controller->value), "enabled"};
    case kRule:
      break;
  }
  return {"controllers", std::string(requirement.controller->value), "rules"};
}

// Returns `at` with a switch set, or with `value` appended to a list. It creates each map or list
// on the path that is missing or null.
base::Result<Value> WithGrant(const Value& at, doc::PathView path, std::size_t depth,
                              const Value& value, bool is_switch, base::Arena& arena) {
  const auto expected = [&](const std::string& type) {
    return base::Error(base::ErrorCode::kInvalid, "expected " + type,
                       doc::RenderPath(path.first(depth)));
  };
  if (depth == path.size()) {
    if (is_switch) return value;
    if (!at.is_null() && !at.is_list()) return expected("a list");
    const Value list = at.is_null() ? Value::List({}) : at;
    return doc::WithInserted(arena, list, list.size(), value);
  }
  if (!at.is_null() && !at.is_map()) return expected("a map");
  const std::string_view key = arena.CopyString(path[depth].key);
  PC_ASSIGN(const Value member,
            WithGrant(doc::FieldAt(at, key), path, depth + 1, value, is_switch, arena));
  return doc::WithEntry(arena, at.is_null() ? Value::EmptyMap() : at, key, member);
}

}  // namespace

doc::Path ChartGrant::Path() const { return ChartPathOf(requirement); }

Value ChartGrant::ToValue(base::Arena& arena) const {
  if (is_switch()) return Value::Bool(true);
  if (!requirement.entry.empty()) return doc::MakeString(arena, requirement.entry);
  const Permission& permission = requirement.permission;
  const auto only = [&](const std::string& text) {
    return doc::MakeStringList(arena, std::array{text});
  };
  return doc::MapWithoutUnset(
      arena, {{"apiGroups", only(permission.resource.group)},
              {"resources", only(permission.resource.resource)},
              {"resourceNames", permission.name.empty() ? Value() : only(permission.name)},
              {"verbs", doc::MakeStringList(arena, permission.verbs)}});
}

base::Result<Value> ChartGrant::AddTo(const Value& values, const Value& value,
                                      base::Arena& arena) const {
  return WithGrant(values, Path(), 0, value, is_switch(), arena);
}

void ChartGrants::Add(const Requirement& requirement, const std::string& policy) {
  Requirement wanted = requirement;
  Permission& permission = wanted.permission;
  // In RBAC, `resourceNames` cannot limit `list` or `create`, so only a rule for `bind` keeps the
  // object's name.
  if (std::ranges::count(permission.verbs, "bind") == 0) permission.name.clear();
  const std::string name =
      wanted.type == Requirement::Type::kRule
          ? permission.resource.group + " " + permission.resource.resource + " " + permission.name
          : wanted.entry;
  const Key key(wanted.type, doc::RenderPath(ChartPathOf(wanted)), name, wanted.risk);
  ChartGrant& grant = grants_.try_emplace(key, ChartGrant{wanted, {}}).first->second;
  grant.policies.insert(policy);
  std::vector<std::string_view>& verbs = grant.requirement.permission.verbs;
  const std::vector<std::string_view> known = std::exchange(verbs, {});
  for (const std::string_view verb :
       {"get", "list", "watch", "create", "update", "patch", "delete", "bind", "escalate"}) {
    if (std::ranges::count(known, verb) + std::ranges::count(permission.verbs, verb) != 0)
      verbs.push_back(verb);
  }
}

std::vector<ChartGrant> ChartGrants::All() const {
  std::vector<ChartGrant> out;
  out.reserve(grants_.size());
  for (const auto& [key, grant] : grants_) out.push_back(grant);
  return out;
}

bool RuleAllows(const Value& rule, const Permission& permission, std::string_view verb) {
  const std::vector<std::string> names = doc::StringsAt(rule, "resourceNames");
  return ListsOrHasAll(doc::FieldAt(rule, "apiGroups"), permission.resource.group) &&
         ListsOrHasAll(doc::FieldAt(rule, "resources"), permission.resource.resource) &&
         ListsOrHasAll(doc::FieldAt(rule, "verbs"), verb) &&
         (names.empty() || std::ranges::count(names, permission.name) != 0);
}

bool IsMetByValues(const Requirement& requirement, const Value& values) {
  using enum Requirement::Type;
  const Value* found = doc::Lookup(values, ChartPathOf(requirement));
  const Value given = found == nullptr ? Value() : *found;
  const Permission& permission = requirement.permission;
  if (requirement.type == kRule) {
    const Value rules = given.is_list() ? given : Value::List({});
    return std::ranges::all_of(permission.verbs, [&](std::string_view verb) {
      return IsGrantedWithController(requirement, verb) ||
             std::ranges::any_of(rules.as_list(), [&](const Value& rule) {
               return RuleAllows(rule, permission, verb);
             });
    });
  }
  if (requirement.type == kLookUp) {
    const std::string name =
        lookup::LookUpName(permission.resource.group, permission.resource.resource);
    return ListsOrHasAll(given, name) || ListsOrHasAll(given, name + "@" + permission.ns);
  }
  if (requirement.type == kTriggerRead && !values.StringAt("clientCA").empty()) return true;
  if (requirement.type == kHost) return MayAllowHost(doc::StringsOf(given), requirement.entry);
  if (!requirement.entry.empty()) return ListsOrHasAll(given, requirement.entry);
  return given.is_bool() ? given.as_bool() : requirement.type == kRegistry;
}

std::string FlowText(const Value& value) {
  if (value.is_list()) return "[" + base::Join(value.as_list(), ", ", FlowText) + "]";
  if (value.is_map()) {
    const auto member = [](const doc::MapEntry& entry) {
      return FlowText(entry.key) + ": " + FlowText(entry.value);
    };
    return "{" + base::Join(value.as_map(), ", ", member) + "}";
  }
  if (!value.is_string()) return json::ToString(value);
  constexpr char32_t kLastAscii = '~';
  const std::string_view text = value.as_string();
  if (yaml::ChooseStyle(text, false, kLastAscii) == yaml::StringStyle::kPlain &&
      text.find_first_of(",:?[]{}") == std::string_view::npos)
    return std::string(text);
  std::string out;
  yaml::AppendDoubleQuoted(&out, text, kLastAscii);
  return out;
}

}  // namespace portcullis::controllers

#include "match/request.h"

#include <algorithm>

namespace portcullis::match {
namespace {

constexpr std::string_view kOperationNames[kOperationCount] = {"CREATE", "UPDATE", "DELETE",
                                                               "CONNECT"};

}  // namespace

std::string ApiVersionString(std::string_view group, std::string_view version) {
  std::string out(group);
  if (!group.empty()) out += '/';
  out += version;
  return out;
}

std::string ToString(const GroupVersionKind& kind) {
  std::string out(kind.group);
  out += '/';
  out += kind.version;
  out += ", Kind=";
  out += kind.kind;
  return out;
}

std::string ToString(const GroupVersionResource& resource) {
  std::string out(resource.group);
  out += '/';
  out += resource.version;
  out += ", Resource=";
  out += resource.resource;
  return out;
}

std::string GroupResourceString(std::string_view group, std::string_view resource) {
  std::string out(resource);
  if (!group.empty()) {
    out += '.';
    out += group;
  }
  return out;
}

std::string_view OperationName(Operation operation) {
  return kOperationNames[static_cast<std::size_t>(operation)];
}

std::optional<Operation> ParseOperation(std::string_view name) {
  for (std::size_t i = 0; i < kOperationCount; ++i) {
    if (kOperationNames[i] == name) return static_cast<Operation>(i);
  }
  return std::nullopt;
}

namespace {

void ReadStrings(const doc::Value& rule, std::string_view field, std::vector<std::string>& out) {
  const doc::Value* list = rule.Find(field);
  if (list == nullptr || !list->is_list()) return;
  for (const doc::Value& item : list->as_list()) {
    if (item.is_string()) out.emplace_back(item.as_string());
  }
}

bool AnyOf(const std::vector<std::string>& list, std::string_view value) {
  return std::any_of(list.begin(), list.end(),
                     [&](const std::string& item) { return item == "*" || item == value; });
}

Scope ScopeOf(std::string_view text) {
  if (text.empty() || text == "*") return Scope::kAny;
  if (text == "Namespaced") return Scope::kNamespaced;
  if (text == "Cluster") return Scope::kCluster;
  return Scope::kNever;
}

bool ScopeMatches(Scope scope, const AdmissionRequest& request,
                  const GroupVersionResource& resource) {
  // A Namespace carries its own name as request namespace, yet counts as a cluster object.
  const bool is_namespace =
      resource.group.empty() && resource.resource == "namespaces" && resource.version == "v1";
  const bool cluster = is_namespace || request.ns.empty();
  switch (scope) {
    case Scope::kAny:
      return true;
    case Scope::kNamespaced:
      return !cluster;
    case Scope::kCluster:
      // Of a kind that nobody knows either may be true, and a rule must not vanish.
      return cluster || request.scope_is_guess;
    case Scope::kNever:
      return false;
  }
  return false;
}

}  // namespace

Rule Rule::FromValue(const doc::Value& value) {
  Rule rule;
  ReadStrings(value, "apiGroups", rule.groups);
  ReadStrings(value, "apiVersions", rule.versions);
  ReadStrings(value, "resourceNames", rule.resource_names);
  std::vector<std::string> resources;
  ReadStrings(value, "resources", resources);
  for (const std::string& entry : resources) {
    const std::size_t slash = entry.find('/');
    ResourcePattern& pattern = rule.resources.emplace_back();
    pattern.resource = entry.substr(0, slash);
    if (slash != std::string::npos) pattern.subresource = entry.substr(slash + 1);
  }
  std::vector<std::string> operations;
  ReadStrings(value, "operations", operations);
  for (const std::string& name : operations) {
    if (name == "*") {
      rule.operations = (1U << kOperationCount) - 1;
    } else if (const auto operation = ParseOperation(name)) {
      rule.operations = static_cast<std::uint8_t>(rule.operations | BitOf(*operation));
    }
  }
  rule.scope = ScopeOf(value.StringAt("scope"));
  return rule;
}

RuleMember Rule::FirstMismatch(const AdmissionRequest& request,
                               const GroupVersionResource& resource) const {
  const bool named =
      std::any_of(resources.begin(), resources.end(), [&](const ResourcePattern& pattern) {
        return (pattern.resource == "*" || pattern.resource == resource.resource) &&
               (pattern.subresource == "*" || pattern.subresource == request.sub_resource);
      });
  if (!named) return RuleMember::kResources;
  if (!AnyOf(groups, resource.group)) return RuleMember::kGroups;
  if (!AnyOf(versions, resource.version)) return RuleMember::kVersions;
  if ((operations >> static_cast<unsigned>(request.operation) & 1U) == 0) {
    return RuleMember::kOperations;
  }
  return ScopeMatches(scope, request, resource) ? RuleMember::kNone : RuleMember::kScope;
}

bool Rule::MatchesName(std::string_view name) const {
  return resource_names.empty() ||
         (!name.empty() &&
          std::find(resource_names.begin(), resource_names.end(), name) != resource_names.end());
}

}  // namespace portcullis::match

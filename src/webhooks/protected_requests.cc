#include "webhooks/protected_requests.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "doc/path.h"
#include "engine/manifest.h"
#include "policy/common/kinds.h"
#include "webhooks/recovery.h"

namespace portcullis::webhooks {
namespace {

// Says which API groups and resources belong to one class of protected requests.
struct ProtectedClass {
  Protected bit;
  std::array<std::string_view, 2> groups;
  std::string_view suffix;  // the end of the resources' names

  bool HasGroup(std::string_view group) const { return group == groups[0] || group == groups[1]; }
  bool HasResource(std::string_view resource) const {
    if (!resource.ends_with(suffix)) return false;
    if (bit != kPolicyChanges) return bit == kReviews || resource == suffix;
    return resource.ends_with("cleanuppolicies") ||
           std::ranges::any_of(policy::PolicyKinds(), [&](const policy::PolicyKind& kind) {
             return engine::GuessPlural(kind.name) == resource;
           });
  }
};

constexpr ProtectedClass kProtectedClasses[] = {
    {kReviews, {"authentication.k8s.io", "authorization.k8s.io"}, "reviews"},
    {kEvents, {"", "events.k8s.io"}, "events"},
    {kPolicyChanges, {"kyverno.io", "policies.kyverno.io"}, "policies"},
};

}  // namespace

unsigned ProtectedClassOf(const match::AdmissionRequest& request) {
  for (const ProtectedClass& one : kProtectedClasses) {
    if (!one.HasGroup(request.resource.group) || !one.HasResource(request.resource.resource))
      continue;
    if (one.bit != kPolicyChanges || request.operation != match::Operation::kCreate) return one.bit;
  }
  return 0;
}

ProtectedUse ProtectedUseOf(std::span<const match::Rule> rules) {
  ProtectedUse out;
  for (const ProtectedClass& one : kProtectedClasses) {
    for (const match::Rule& rule : rules) {
      for (const std::string& group : rule.groups) {
        if (group != "*" && !one.HasGroup(group)) continue;
        for (const match::ResourcePattern& pattern : rule.resources) {
          const bool is_wildcard = pattern.resource == "*";
          if (!is_wildcard && !one.HasResource(pattern.resource)) continue;
          out.matched |= one.bit;
          if (!is_wildcard || (group != "*" && !group.empty())) out.named |= one.bit;
        }
      }
    }
  }
  return out;
}

std::string ProtectedCondition(unsigned classes) {
  std::string out;
  for (const ProtectedClass& one : kProtectedClasses) {
    if ((classes & one.bit) == 0) continue;
    if (!out.empty()) out += " || ";
    out.append("request.resource.group in ['")
        .append(one.groups[0])
        .append("', '")
        .append(one.groups[1]);
    out.append("'] && request.resource.resource.endsWith('").append(one.suffix).append("')");
    if (one.bit == kPolicyChanges) out += " && request.operation != 'CREATE'";
  }
  return out;
}

Protections::Protections(std::span<const PolicyNeed> needs) {
  for (const PolicyNeed& need : needs)
    traits_[need.policy] = {ProtectedUseOf(need.rules).named, need.SkipsNodes()};
}

const policy::PolicyInfo* Protections::FindGuard(const match::AdmissionRequest& request) const {
  // Fall back to the old object's name. Requests have no name when a whole collection is deleted,
  // as with a namespace.
  const doc::Value* old_name = doc::LookupKeys(request.old_object, {"metadata", "name"});
  const std::string_view name = request.name.empty() && old_name != nullptr && old_name->is_string()
                                    ? old_name->as_string()
                                    : request.name;
  for (const auto& [policy, traits] : traits_) {
    if ((traits.named & kPolicyChanges) != 0 && policy->kind == request.kind.kind &&
        policy->name == name && (policy->ns.empty() || policy->ns == request.ns))
      return policy;
  }
  return nullptr;
}

Protections::Request Protections::Classify(const match::AdmissionRequest& request) const {
  const unsigned protected_class = ProtectedClassOf(request);
  return {protected_class, protected_class == kPolicyChanges ? FindGuard(request) : nullptr,
          IsByNode(request)};
}

bool Protections::KeepsFrom(const policy::PolicyInfo& policy, const Request& request) const {
  if (request.protected_class == 0 && !request.is_by_node) return false;
  const auto found = traits_.find(&policy);
  if (found == traits_.end()) return false;
  // Policies that restrict changes to policies cannot protect themselves or each other, or no user
  // could repair them.
  return (request.protected_class & ~found->second.named) != 0 ||
         (request.is_by_node && found->second.skips_nodes) ||
         (request.guard != nullptr && policy.ns == request.guard->ns);
}

}  // namespace portcullis::webhooks

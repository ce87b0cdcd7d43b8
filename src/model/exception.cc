// Decodes a Kyverno PolicyException: which policies it names, when it expires, and which containers
// it is for. A "classic" reference is one to a kyverno.io ClusterPolicy or Policy.

#include "model/exception.h"

#include <algorithm>

#include "doc/accessors.h"

namespace portcullis::model {
namespace {

std::optional<std::string_view> TextIfPresent(const doc::Value& map, std::string_view key) {
  if (map.Find(key) == nullptr) return std::nullopt;
  return map.StringAt(key);
}

}  // namespace

PolicyId PolicyId::Of(const doc::Value& policy) {
  const doc::Value metadata = doc::MapAt(policy, "metadata");
  return {policy.StringAt("kind"), metadata.StringAt("namespace"), metadata.StringAt("name")};
}

bool PolicyReference::Names(const PolicyId& policy) const {
  if (name.empty()) return false;
  if (!is_classic) return kind == policy.kind && name == policy.name;
  if (policy.kind == "ClusterPolicy") return name == policy.name;
  const std::string prefix = policy.ns.empty() ? "" : std::string(policy.ns) + "/";
  return policy.kind == "Policy" && name == prefix + std::string(policy.name);
}

bool Exception::Names(const PolicyId& policy) const {
  return IsAmong(policy, policy_namespaces) &&
         std::ranges::any_of(references,
                             [&](const PolicyReference& one) { return one.Names(policy); });
}

bool IsAmong(const PolicyId& policy,
             const std::optional<std::vector<std::string>>& policy_namespaces) {
  return !policy_namespaces || !policy.kind.starts_with("Namespaced") ||
         std::ranges::contains(*policy_namespaces, policy.ns.empty() ? "default" : policy.ns);
}

std::string_view BareName(std::string_view name) {
  return name.substr(name.find_last_of("/:") + 1);
}

Exception DecodeException(const doc::Value& exception) {
  const doc::Value metadata = doc::MapAt(exception, "metadata");
  const doc::Value annotations = doc::MapAt(metadata, "annotations");
  const doc::Value spec = doc::MapAt(exception, "spec");
  Exception out;
  out.containers = TextIfPresent(annotations, kContainersAnnotation);
  out.namespaces = TextIfPresent(annotations, kNamespacesAnnotation);
  if (spec.Find("namespaces") != nullptr)
    out.policy_namespaces = doc::StringsAt(spec, "namespaces");
  out.expires_at = spec.StringAt("expiresAt");
  out.expiry = go::ParseRfc3339(out.expires_at, go::TimeRules::kStrict);
  out.has_time_to_live = doc::MapAt(metadata, "labels").Find(kTtlLabel) != nullptr;
  for (const bool is_classic : {true, false}) {
    for (const doc::Value& item : doc::Items(spec, is_classic ? "exceptions" : "policyRefs")) {
      PolicyReference& reference = out.references.emplace_back();
      reference.item = item;
      reference.is_classic = is_classic;
      reference.written = item.StringAt(is_classic ? "policyName" : "name");
      const bool has_prefix = reference.written.starts_with(kContainersPrefix);
      reference.has_wrong_prefix = has_prefix != out.containers.has_value();
      if (!reference.has_wrong_prefix)
        reference.name = reference.written.substr(has_prefix ? kContainersPrefix.size() : 0);
      if (is_classic) {
        reference.rules = doc::StringsAt(item, "ruleNames");
      } else {
        reference.kind = item.StringAt("kind");
      }
    }
  }
  return out;
}

}  // namespace portcullis::model

#include "server/label_check.h"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>

#include "background/cluster/objects.h"
#include "background/triggers/model/downstream.h"
#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::server {
namespace {

// Returns the ID of the generate rule that the object's labels name. Owner references are removed
// first: the controllers ignore the labels of an owned object, but the object may lose its owner
// later.
std::string RuleNamedByLabels(const doc::Value& object, const background::Catalog& catalog) {
  if (!object.is_map()) return {};
  base::Arena arena;
  const doc::Value unowned = background::WithMetadata(object, "ownerReferences", {}, arena);
  return background::Owner::Of(unowned, catalog).rule;
}

// Returns true if the rule synchronizes its objects or can generate RBAC objects. For other rules
// the labels trigger nothing, and a denial would lose the object during `kubectl replace --force`.
bool HasProtectedLabels(const background::TriggerRule& rule) {
  return rule.synchronizes || rule.CanGenerateRbac();
}

bool SetsGenerationLabel(const match::AdmissionRequest& request) {
  const doc::Value before = background::LabelsOf(request.old_object);
  const doc::Value after = background::LabelsOf(request.object);
  return std::ranges::any_of(after.as_map(), [&](const doc::MapEntry& label) {
    const std::string_view key = label.key.as_string();
    return key.starts_with("generate.kyverno.io/") && key != "generate.kyverno.io/clone-source" &&
           (before.Find(key) == nullptr || before.StringAt(key) != after.StringAt(key));
  });
}

}  // namespace

std::vector<webhooks::LabelledRule> LabelledRulesOf(const background::Catalog& catalog) {
  const auto writes = static_cast<std::uint8_t>(BitOf(match::Operation::kCreate) |
                                                BitOf(match::Operation::kUpdate));
  std::vector<webhooks::LabelledRule> out;
  for (const background::TriggerRule& rule : catalog.rules()) {
    if (rule.generated_kinds.empty() || !HasProtectedLabels(rule)) continue;
    const policy::PolicyInfo& info = *rule.policy->info;
    const match::Scope scope = info.ns.empty() ? match::Scope::kAny : match::Scope::kNamespaced;
    webhooks::LabelledRule labelled{info.ns, info.name, rule.name, !rule.is_cel()};
    for (const background::GeneratedKind& kind : rule.generated_kinds) {
      labelled.kinds.insert(kind.kind);
      // A write to a subresource such as `status` can change labels too.
      labelled.resources.push_back(
          {{kind.group}, {"*"}, {{kind.resource, "*"}}, {}, writes, scope});
    }
    out.push_back(std::move(labelled));
  }
  return out;
}

std::string DenialOfLabels(const background::Catalog& catalog,
                           const match::AdmissionRequest& request, bool namespaced) {
  const std::string id = RuleNamedByLabels(request.object, catalog);
  // Unchanged labels are allowed. The match condition checks this too, but a platform may have
  // removed it.
  if (id == RuleNamedByLabels(request.old_object, catalog) && !SetsGenerationLabel(request))
    return {};
  const auto rule = std::ranges::find_if(catalog.rules(), [&](const background::TriggerRule& one) {
    return one.id == id && HasProtectedLabels(one) &&
           one.CanGenerate(request.kind.group, request.kind.kind);
  });
  if (rule == catalog.rules().end() || rule->policy->info->ns.empty() == namespaced) return {};
  return "the generate.kyverno.io labels say that " + rule->policy->Describe() +
         " has generated this object, and only somebody who may edit that policy can add or change "
         "them; to write an object of your own, remove the label generate.kyverno.io/policy-name";
}

}  // namespace portcullis::server

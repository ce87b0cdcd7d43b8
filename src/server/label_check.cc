#include "server/label_check.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "background/cluster/objects.h"
#include "background/triggers/downstream.h"
#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::server {

std::vector<webhooks::LabelledRule> LabelledRulesOf(const background::Catalog& catalog) {
  const auto writes = static_cast<std::uint8_t>(BitOf(match::Operation::kCreate) |
                                                BitOf(match::Operation::kUpdate));
  std::vector<webhooks::LabelledRule> out;
  for (const background::TriggerRule& rule : catalog.rules()) {
    if (rule.generated_kinds.empty()) continue;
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
  if (!request.object.is_map()) return {};
  // The controllers ignore the labels of an object that has an owner, but it may lose that owner.
  base::Arena arena;
  const doc::Value object = background::WithMetadata(request.object, "ownerReferences", {}, arena);
  const std::string id = background::Owner::Of(object, catalog).rule;
  const auto rule = std::ranges::find_if(catalog.rules(), [&](const background::TriggerRule& one) {
    return one.id == id && one.CanGenerate(request.kind.group, request.kind.kind);
  });
  if (rule == catalog.rules().end() || rule->policy->info->ns.empty() == namespaced) return {};
  return "the generate.kyverno.io labels say that " + rule->policy->Describe() +
         " has generated this object, and only somebody who may edit that policy can add or change "
         "them; to write an object of your own, remove the label generate.kyverno.io/policy-name";
}

}  // namespace portcullis::server

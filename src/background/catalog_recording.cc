// The part of Catalog that says which webhooks record requests for its rules.

#include <cstdint>
#include <utility>
#include <vector>

#include "background/catalog.h"
#include "background/cluster/objects.h"

namespace portcullis::background {

using doc::Value;
using match::Operation;

std::vector<webhooks::PolicyNeed> Catalog::RecordingNeeds(const controllers::Selection& enabled,
                                                          world::Builder& builder) const {
  std::vector<webhooks::PolicyNeed> out;
  const auto need_of = [&](const policy::PolicyInfo& info,
                           bool is_required) -> webhooks::PolicyNeed& {
    const Value document = builder.policies().FindPolicy(info)->document.root;
    // A GeneratingPolicy has no failurePolicy field, so an annotation takes its place.
    const bool can_deny =
        is_required && (info.type->verb != policy::Verb::kGenerate ||
                        MapAt(MapAt(document, "metadata"), "annotations")
                                .StringAt("portcullis/failure-policy", "Ignore") != "Ignore");
    for (auto known = out.rbegin(); known != out.rend() && known->policy == &info; ++known) {
      if (known->can_deny == can_deny) return *known;
    }
    webhooks::PolicyNeed& need = out.emplace_back();
    need.policy = &info;
    need.document = document;
    need.validates = need.records = true;
    need.can_deny = can_deny;
    need.takes_configured_conditions =
        webhooks::TakesConfiguredConditions(info, MapAt(document, "spec"));
    need.filter.namespace_selector =
        FieldAt(need.document, {"spec", "matchConstraints", "namespaceSelector"});
    need.filter.object_selector =
        FieldAt(need.document, {"spec", "matchConstraints", "objectSelector"});
    return need;
  };
  for (const TriggerRule& rule : rules_) {
    if (!rule.IsEnabled(enabled)) continue;
    for (const match::Rule& whole : rule.resources) {
      for (const match::ResourcePattern& pattern : whole.resources) {
        match::Rule part = whole;
        part.resources = {pattern};
        for (const Operation operation :
             {Operation::kCreate, Operation::kUpdate, Operation::kDelete, Operation::kConnect}) {
          if (!rule.NeedsRecord(operation, pattern.subresource))
            part.operations &= static_cast<std::uint8_t>(~BitOf(operation));
        }
        if (part.operations != 0) need_of(*rule.policy->info, true).rules.Edit().push_back(part);
        part.operations = whole.operations & BitOf(Operation::kUpdate);
        if (part.operations != 0 && rule.WantsRecord(Operation::kUpdate, pattern.subresource))
          need_of(*rule.policy->info, false).rules.Edit().push_back(std::move(part));
      }
    }
  }
  return out;
}

}  // namespace portcullis::background

#include "server/unconverted_triggers.h"

#include <algorithm>
#include <set>

#include "match/match_resources.h"

namespace portcullis::server {

std::vector<const policy::PolicyInfo*> PoliciesNeedingAnotherVersion(
    const background::Catalog& catalog, const RoutedHook& hook,
    const match::AdmissionRequest& request) {
  const std::vector<const schema::Kind*> versions = match::EquivalentKinds(
      *catalog.snapshot().types, request.resource.group, request.resource.resource);
  if (request.ns.empty() || versions.size() < 2) return {};
  std::vector<const policy::PolicyInfo*> out;
  std::set<const policy::PolicyInfo*> served;
  for (const background::TriggerRule& rule : catalog.rules()) {
    const policy::PolicyInfo* policy = rule.policy->info;
    if (policy->ns != request.ns || !hook.policies.contains(policy)) continue;
    const auto names_kind = [&](const schema::Kind* kind) {
      return rule.Covers(request, {kind->group, kind->version, kind->plural});
    };
    if (rule.Covers(request, request.resource)) served.insert(policy);
    if (rule.NeedsRecord(request.operation, request.sub_resource) &&
        std::ranges::any_of(versions, names_kind) && std::ranges::count(out, policy) == 0)
      out.push_back(policy);
  }
  std::erase_if(out, [&](const policy::PolicyInfo* policy) { return served.contains(policy); });
  return out;
}

}  // namespace portcullis::server

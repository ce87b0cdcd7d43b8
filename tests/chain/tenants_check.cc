#include "tenants_check.h"

#include <algorithm>
#include <vector>

#include "doc/edit.h"
#include "json/json.h"

namespace portcullis::chain {
namespace {

using doc::Value;

// The selector as if it did not leave out `namespaces`.
Value Including(const Value& selector, const std::set<std::string>& namespaces,
                base::Arena& arena) {
  doc::ListBuilder requirements;
  for (const Value& requirement : doc::Items(selector, "matchExpressions")) {
    doc::ListBuilder values;
    for (const Value& value : doc::Items(requirement, "values")) {
      if (requirement.StringAt("operator") != "NotIn" ||
          !namespaces.contains(std::string(value.as_string())))
        values.Add(value);
    }
    requirements.Add(doc::WithEntry(arena, requirement, "values", values.Build(arena)));
  }
  return doc::WithEntry(arena, selector, "matchExpressions", requirements.Build(arena));
}

// Each webhook as JSON, without its name and its path.
std::multiset<std::string> WebhooksOf(const SimulatedCluster& cluster,
                                      const std::set<std::string>& mutating) {
  base::Arena arena;
  std::multiset<std::string> out;
  for (const std::string& text : cluster.routing().configurations()) {
    const Value configuration = *json::Parse(text, arena);
    for (Value hook : doc::Items(configuration, "webhooks")) {
      hook = doc::WithoutEntry(arena, doc::WithoutEntry(arena, hook, "name"), "clientConfig");
      if (configuration.StringAt("kind") == "MutatingWebhookConfiguration") {
        hook = doc::WithEntry(arena, hook, "namespaceSelector",
                              Including(*hook.Find("namespaceSelector"), mutating, arena));
      }
      out.insert(json::ToString(hook));
    }
  }
  return out;
}

}  // namespace

std::string CheckSameWebhooks(const SimulatedCluster& with, const SimulatedCluster& without,
                              const std::set<std::string>& mutating) {
  std::vector<std::string> lost;
  std::ranges::set_difference(WebhooksOf(without, mutating), WebhooksOf(with, mutating),
                              std::back_inserter(lost));
  return lost.empty() ? "" : "a tenant's policy changes the webhook " + lost.front();
}

std::string CheckSameTimeouts(SimulatedCluster& with, SimulatedCluster& without,
                              const match::AdmissionRequest& request, base::Arena& arena) {
  const Outcome alone = without.Send(request, SimulatedCluster::Server::kCurrent, arena);
  const Outcome beside = with.Send(request, SimulatedCluster::Server::kCurrent, arena);
  for (const auto& [policy, seconds] : alone.timeouts) {
    const auto other = beside.timeouts.find(policy);
    if (other != beside.timeouts.end() && other->second < seconds) {
      return "a tenant's policy shortens the timeout of " + policy + " from " +
             std::to_string(seconds) + " to " + std::to_string(other->second) + " seconds";
    }
  }
  return {};
}

}  // namespace portcullis::chain

#include "background/trigger_reads.h"

#include <cstdint>
#include <utility>
#include <vector>

#include "background/cluster/permissions.h"
#include "lookup/look_ups.h"

namespace portcullis::background {
namespace {

// Permissions are checked again after these times, in milliseconds, because an authorizer other
// than RBAC changes its answer without an event.
constexpr std::uint64_t kRecheckOfDeniedRead = 30'000;
constexpr std::uint64_t kRecheckOfAllowedRead = 300'000;

// Removes wildcard resources from the rules, because operators are never asked to grant a wildcard.
std::vector<match::Rule> WithoutWildcards(std::vector<match::Rule> rules) {
  for (match::Rule& rule : rules)
    std::erase_if(rule.resources, [](const auto& pattern) { return pattern.resource == "*"; });
  return rules;
}

}  // namespace

TriggerReads::TriggerReads(Environment& env, telemetry::Troubles& lacking)
    : env_(env),
      complaints_(env.log, lacking, "the webhook cannot read a trigger",
                  "the webhook can read a trigger again"),
      jobs_(env),
      queue_(env.loop(), 1, [] { return true; }, std::bind_front(&TriggerReads::Check, this)) {}

void TriggerReads::Update() {
  constexpr std::uint64_t kUntilAuthorizerFollows = 1000;
  const std::map<std::string, Need> before = std::exchange(needs_, {});
  for (const TriggerRule& rule : env_.view->catalog->rules()) {
    if (!rule.needs_trigger_read || !rule.IsEnabled(env_.enabled)) continue;
    for (const ResourcePtr& one :
         env_.client.resources()->Matching(WithoutWildcards(rule.resources))) {
      if (!lookup::IsAlwaysAllowed(one->group, one->plural))
        needs_.try_emplace(lookup::LookUpName(one->group, one->plural),
                           Need{one, rule.policy->Describe()});
    }
  }
  for (const auto& [name, need] : before) {
    if (!needs_.contains(name)) complaints_.Forget(name);
  }
  for (const auto& [name, need] : needs_) queue_.Hurry(name, kUntilAuthorizerFollows);
}

void TriggerReads::Check(const std::string& name, const controllers::WorkQueue::Done& done) {
  if (!needs_.contains(name)) return done({});
  const ObjectRef all{needs_.at(name).resource, {}, {}};
  jobs_.Run([all](Environment& env) { return IsAllowed(env.client, /*user=*/{}, "get", all); },
            [this, name, done](const base::Result<bool>& is_allowed) {
              if (!needs_.contains(name)) return done({});
              if (!is_allowed.ok()) return done({.retry = true});
              complaints_.Tell(
                  name, *is_allowed ? ""
                                    : "the webhook may not get this resource, so any client "
                                      "that learns its key can pass for a requester of " +
                                          needs_.at(name).policy +
                                          "; add the resource to the chart value triggerReads");
              done({true, *is_allowed ? kRecheckOfAllowedRead : kRecheckOfDeniedRead});
            });
}

}  // namespace portcullis::background

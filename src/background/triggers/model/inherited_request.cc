// When a policy is renamed or merged, a new rule takes over the objects of old rules, its
// *predecessors*. This decides whose stored admission request it may use, so that a RoleBinding
// still names the right user. A *twin* is the same rule under another policy name.

#include "background/triggers/model/inherited_request.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "background/name_patterns.h"
#include "json/json.h"

namespace portcullis::background {

bool IsTwin(const TriggerRule& rule, const std::string& id, const RuleRecord& record) {
  if (!rule.WorksAs(record.digest) &&
      (record.content_digest == 0 || rule.content_digest != record.content_digest))
    return false;
  const PolicyKey removed = PolicyKey::OfRule(id);
  return rule.policy->info->kind == removed.kind && rule.policy->info->ns == removed.ns;
}

const TriggerRule* TwinOf(const Catalog& catalog, const std::string& id, const RuleRecord& record) {
  const auto twin = std::ranges::find_if(
      catalog.rules(), [&](const TriggerRule& rule) { return IsTwin(rule, id, record); });
  return twin == catalog.rules().end() ? nullptr : &*twin;
}

bool RequestsAgree(const TriggerRule& rule, const std::string& a, const std::string& b) {
  base::Arena arena;
  const base::Result<doc::Value> first = json::Parse(a, arena);
  const base::Result<doc::Value> second = json::Parse(b, arena);
  if (!first.ok() || !second.ok()) return false;
  const auto same_user = [&](std::string_view field) {
    return doc::DataEqual(FieldAt(*first, {"userInfo", field}),
                          FieldAt(*second, {"userInfo", field}));
  };
  return (!rule.reads_requester || (same_user("username") && same_user("groups"))) &&
         (!rule.reads_old_object ||
          doc::DataEqual(FieldAt(*first, {"oldObject"}), FieldAt(*second, {"oldObject"})));
}

void InheritRequest(std::vector<Predecessor> predecessors, const std::string& chosen,
                    RuleTask& task) {
  const auto prefer = [&predecessors](const auto& is_better) {
    if (std::ranges::any_of(predecessors, is_better))
      std::erase_if(predecessors, std::not_fn(is_better));
  };
  prefer([](const Predecessor& one) { return one.is_identical; });
  prefer([&chosen](const Predecessor& one) { return one.rule == chosen; });
  std::erase_if(predecessors, [](const Predecessor& one) { return one.request.empty(); });
  const auto is_established = [&chosen](const Predecessor& one) {
    return !one.objects.empty() || one.is_replaced || one.rule == chosen;
  };
  if (predecessors.size() == 1 && is_established(predecessors.front())) {
    task.state.request = predecessors.front().request;
    task.is_request_inherited = true;
    task.replaces_predecessor = predecessors.front().is_replaced;
  } else {
    task.predecessors = std::move(predecessors);
  }
}

const Predecessor* UndisputedPredecessor(const TriggerRule& rule,
                                         const std::vector<Predecessor>& predecessors) {
  const Predecessor* out = nullptr;
  for (const Predecessor& one : predecessors) {
    if (!one.is_replaced) continue;
    if (out != nullptr && !RequestsAgree(rule, out->request, one.request)) return nullptr;
    out = &one;
  }
  return out;
}

bool LacksRequestFor(const TriggerRule& successor, const TriggerStates& states, const Owner& owner,
                     const Downstream& object) {
  const TriggerState& state = states.Of(owner);
  if (!DependsOnRequest(successor) || !state.request.empty() ||
      !states.Of({successor.id, owner.trigger_uid}).request.empty())
    return false;
  if (!GrantsAccess(object))
    return MatchName(successor.name_patterns, object.ref.name) != NameMatch::kNo;
  const auto wanted = state.likely_wanted_by.find(successor.id);
  return wanted != state.likely_wanted_by.end() && wanted->second.contains(object.ref.Key());
}

void BarOtherRequests(const std::vector<Predecessor>& predecessors, RuleTask& task) {
  // Nothing is barred for a run with a new admission request, because that replaces the requests of
  // all predecessors.
  if (!DependsOnRequest(*task.rule) || !task.request.empty() || task.state.request.empty()) return;
  for (const Predecessor& one : predecessors) {
    if (RequestsAgree(*task.rule, one.request, task.state.request)) continue;
    const bool had_request = one.needs_request || !one.request.empty();
    if (task.is_request_inherited || (had_request && !one.is_identical))
      task.barred_rules.insert(one.rule);
  }
}

}  // namespace portcullis::background

#include "background/triggers/run/stored_policies.h"

#include <algorithm>
#include <utility>

#include "background/cluster/objects.h"
#include "background/policy_key.h"
#include "model/exception.h"

namespace portcullis::background {

using doc::Value;

base::Result<std::vector<Value>> StoredPolicies::ReadUnloaded(
    std::string_view group, std::string_view plural, const std::string& ns,
    const std::function<bool(const Value&)>& is_loaded) {
  std::vector<Value> out;
  const ResourcePtr resource = client_.resources()->Find(group, {}, plural);
  if (resource == nullptr) return out;
  std::vector<ObjectRef> unknown;
  const base::Result<void> listed = client_.List(
      *resource, {.ns = ns, .metadata_only = true, .page_size = 500}, [&](const Value& object) {
        if (!is_loaded(object)) unknown.push_back(ObjectRef::Of(resource, object));
        return true;
      });
  // What is not served, or may not be listed, is never loaded and so wants nothing.
  if (!listed.ok() && IsTransient(listed.error())) return listed.error();
  for (const ObjectRef& ref : unknown) {
    PC_ASSIGN(const Value object, client_.ListOne(ref, arena_));
    if (!object.is_null()) out.push_back(resource->Typed(object, arena_));
  }
  return out;
}

base::Result<void> StoredPolicies::ReadScope(const std::string& ns) {
  if (scopes_.contains(ns)) return {};
  std::map<std::string_view, std::int64_t> generations;
  for (const PolicyEntry* policy : catalog_.PoliciesIn(ns))
    generations[policy->uid] = policy->generation;
  const auto is_loaded = [&](const Value& policy) {
    const auto found = generations.find(MetadataField(policy, "uid"));
    if (found == generations.end() ||
        found->second != IntegerAt(policy, {"metadata", "generation"}))
      return false;
    current_.emplace(found->first);
    return true;
  };
  for (const auto& [group, plural] :
       {std::pair("kyverno.io", ns.empty() ? "clusterpolicies" : "policies"),
        std::pair("policies.kyverno.io",
                  ns.empty() ? "generatingpolicies" : "namespacedgeneratingpolicies")}) {
    PC_ASSIGN(const std::vector<Value> policies, ReadUnloaded(group, plural, ns, is_loaded));
    for (const Value& policy : policies) {
      for (TriggerRule& rule : ReadTriggerRules(policy)) {
        const TriggerRule* loaded = catalog_.FindRule(rule.id);
        const bool is_replaced_by_file = loaded != nullptr && loaded->policy->uid.empty();
        if (rule.generates && !is_replaced_by_file) unloaded_.push_back(std::move(rule));
      }
    }
  }
  scopes_.insert(ns);
  return {};
}

base::Result<void> StoredPolicies::ReadFor(const std::string& rule) {
  PC_TRY(ReadScope({}));
  return ReadScope(PolicyKey::OfRule(rule).ns);
}

base::Result<bool> StoredPolicies::AwaitsException(const TriggerRule& rule) {
  // An exception that is still not loaded after this time is invalid, or not trusted.
  constexpr std::int64_t kLongestLoadSeconds = 60;
  const auto is_settled = [this](const Value& exception) {
    const std::int64_t written =
        std::max(CreationOf(exception).seconds, LastWriteOf(exception).by_anyone);
    return catalog_.HasException(exception) || client_.NowSeconds() - written > kLongestLoadSeconds;
  };
  if (!exceptions_) {
    std::vector<Value> all;
    for (const std::string_view group : {"kyverno.io", "policies.kyverno.io"}) {
      PC_ASSIGN(const auto found, ReadUnloaded(group, "policyexceptions", {}, is_settled));
      all.insert(all.end(), found.begin(), found.end());
    }
    exceptions_ = std::move(all);
  }
  const policy::PolicyInfo& policy = *rule.policy->info;
  return std::ranges::any_of(*exceptions_, [&](const Value& exception) {
    return model::DecodeException(exception).Names({policy.kind, policy.ns, policy.name});
  });
}

}  // namespace portcullis::background

#include "background/triggers/run/rule_life.h"

#include <algorithm>
#include <numeric>
#include <optional>
#include <string_view>
#include <utility>

#include "background/cluster/definitions.h"
#include "background/policy_key.h"
#include "schema/names.h"

namespace portcullis::background {
namespace {

using doc::Value;

// Returns the resource, namespace and name of the policy that has the rule with this ID.
base::Result<ObjectRef> PolicyOf(ClusterClient& client, std::string_view id,
                                 const RuleRecord& record) {
  const PolicyKey key = PolicyKey::OfRule(id);
  PC_ASSIGN(ResourcePtr resource, client.ResourceOf(record.api_version, key.kind));
  return ObjectRef{std::move(resource), key.ns, key.name};
}

// Copies the rule's settings from a version of its policy into `record`. Returns false if that
// version has no such rule.
bool ReadSettings(const Value& policy, const std::string& id, RuleRecord& record) {
  for (const TriggerRule& rule : ReadTriggerRules(policy)) {
    if (rule.id != id) continue;
    record.TakeSettingsOf(rule);
    return true;
  }
  return false;
}

// Returns true if the watch event shows the policy as it is now. That must be checked, because the
// API server ends a watch at its timeout even if events are unsent.
bool LeadsTo(const Value& event, const Value& policy) {
  if (policy.is_null()) return event.StringAt("type") == "DELETED";
  const Value seen = MapAt(event, "object");
  return MetadataField(seen, "uid") == MetadataField(policy, "uid") &&
         IntegerAt(seen, {"metadata", "generation"}) ==
             IntegerAt(policy, {"metadata", "generation"});
}

// Returns true if no edit lies between the version in `record` and this version of the policy.
bool FollowsDirectly(const Value& policy, const RuleRecord& record) {
  return MetadataField(policy, "uid") == record.policy_uid &&
         IntegerAt(policy, {"metadata", "generation"}) <= record.generation + 1;
}

// Copies the settings from the last version of the policy that had the rule into `record`. `policy`
// is the present version, or null.
//
// The API server keeps only its recent watch events, and does not say how far back they reach. So
// this bisects the resourceVersions, until the events from one of them show that last version.
base::Result<void> ReadLastSettings(ClusterClient& client, const ObjectRef& ref,
                                    const Value& policy, const std::string& id, RuleRecord& record,
                                    HistorySearch& search) {
  if (!policy.is_null() && FollowsDirectly(policy, record)) return {};
  base::Arena arena;
  PC_ASSIGN(const Value list, client.Get(ref.resource->Path(ref.ns) + "?limit=1", arena));
  std::int64_t too_new = CreationOf(list).version;
  const auto middle = [&] { return std::midpoint(search.too_old, too_new); };
  for (std::int64_t from = search.start > search.too_old ? search.start : middle();
       from > search.too_old; from = middle()) {
    const auto events = client.History(ref, std::to_string(from), arena);
    if (!events.ok() && events.error().code != base::ErrorCode::kNotFound) return events.error();
    if (!events.ok()) {
      search.too_old = from;
      continue;
    }
    search.start = too_new = from;
    if (events->empty() || !LeadsTo(events->back(), policy)) continue;
    bool is_known = FollowsDirectly(MapAt(events->front(), "object"), record);
    for (const Value& event : *events) is_known |= ReadSettings(MapAt(event, "object"), id, record);
    if (is_known) return {};
  }
  return base::Error(base::ErrorCode::kInvalid, "the last version of the policy is not known");
}

}  // namespace

base::Result<Moment> WrittenAt(ClusterClient& client, const std::string& id,
                               const RuleRecord& record) {
  base::Arena arena;
  Value policy;
  if (!record.api_version.empty()) {
    PC_ASSIGN(const ObjectRef ref, PolicyOf(client, id, record));
    PC_ASSIGN(policy, client.Get(ref.Path(), arena));
  }
  if (policy.is_null()) return Moment{client.NowSeconds(), 0};
  Moment out = CreationOf(policy);
  if (IntegerAt(policy, {"metadata", "generation"}) > 1)
    out.seconds = LastWriteOf(policy).by_anyone;
  return out;
}

bool IsGoneNow(ClusterClient& client, const std::string& id, RuleRecord record) {
  if (record.api_version.empty()) return false;
  const base::Result<ObjectRef> ref = PolicyOf(client, id, record);
  if (!ref.ok()) return false;
  base::Arena arena;
  const base::Result<Value> policy = client.Get(ref->Path(), arena);
  return policy.ok() && !ReadSettings(*policy, id, record);
}

base::Result<std::optional<RuleRecord>> LastSettings(ClusterClient& client, const std::string& id,
                                                     RuleRecord record, HistorySearch& search) {
  base::Arena arena;
  PC_ASSIGN(const ObjectRef ref, PolicyOf(client, id, record));
  PC_ASSIGN(const Value policy, client.Get(ref.Path(), arena));
  if (ReadSettings(policy, id, record)) return std::optional<RuleRecord>();
  if (schema::IsLabelValue(ref.name)) {
    PC_TRY(ReadLastSettings(client, ref, policy, id, record, search));
  } else {
    record.deletes = false;
  }
  if (!record.deletes) return std::optional(std::move(record));
  PC_ASSIGN(const bool has_lost_crd, HasLostCrd(client, id, record));
  if (has_lost_crd)
    return base::Error(base::ErrorCode::kNotFound, "the policy was deleted with its CRD");
  return std::optional(std::move(record));
}

base::Result<bool> HasLostCrd(ClusterClient& client, const std::string& id,
                              const RuleRecord& record) {
  const base::Result<ObjectRef> ref = PolicyOf(client, id, record);
  if (!ref.ok() && ref.error().code == base::ErrorCode::kNotFound) return true;
  if (!ref.ok()) return ref.error();
  PC_ASSIGN(const Definition crd, Definition::Read(client, ref->resource->name()));
  return crd.WasDeletedSince(record.since.seconds);
}

}  // namespace portcullis::background

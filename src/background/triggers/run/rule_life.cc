#include "background/triggers/run/rule_life.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "background/cluster/definitions.h"
#include "background/policy_key.h"
#include "background/triggers/model/inherited_request.h"
#include "background/triggers/model/irreplaceable.h"
#include "background/triggers/model/kyverno_prediction.h"
#include "background/triggers/run/downstream_calls.h"
#include "background/triggers/run/object_advice.h"
#include "background/triggers/run/rule_run.h"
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
    record.deletes = rule.synchronizes && !rule.orphans;
    record.clones_list = rule.clones_list;
    // MayBePassword reads this digest. It is filled in here, because the rule may have generated
    // passwords and been removed before any leader stored it.
    if (record.content_digest == 0 && rule.is_random) record.content_digest = rule.content_digest;
    // The clones of a `clone` rule stay when the rule is removed. So `deletes` is cleared, and the
    // removal needs no permission for their kind. Any other objects, which the rule generated
    // before an edit, are listed for the user.
    record.lists_objects =
        record.deletes && !rule.is_cel() && rule.has_sources && rule.has_one_target;
    record.deletes = record.deletes && !record.lists_objects;
    // For a CEL policy, `is_recorded` stays as it is, because what such a policy reads is known
    // only while it is loaded.
    if (!rule.is_cel() && !rule.on_delete && (rule.reads_requester || rule.reads_old_object))
      record.is_recorded = true;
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

// Fails if the policy's CRD was deleted. That happens when Kyverno is uninstalled, and deletes all
// policies.
base::Result<void> CheckDefinition(ClusterClient& client, const ObjectRef& policy,
                                   const RuleRecord& record) {
  PC_ASSIGN(const Definition crd, Definition::Read(client, policy.resource->name()));
  if (crd.WasDeletedSince(record.since.seconds))
    return base::Error(base::ErrorCode::kNotFound, "the policy was deleted with its CRD");
  return {};
}

// Returns the situation of a removed rule's object at the end of the grace period. It assumes that
// the object is no copy, and that its trigger is known.
Situation AfterRemoval(const std::string& id, const RuleRecord& record, const Remnant& remnant,
                       const PolicyView& view) {
  const bool is_cel = RuleKindOf(PolicyKey::OfRule(id).kind) == RuleKind::kCel;
  Situation out = KyvernoPrediction(view).NewSituation();
  out.form = is_cel               ? Situation::Form::kCel
             : record.clones_list ? Situation::Form::kCloneList
                                  : Situation::Form::kOneObject;
  out.upkeep = record.deletes ? Situation::Upkeep::kRemoved : Situation::Upkeep::kNone;
  out.result = Situation::Result::kNoMatch;
  out.source = remnant.facts.is_clone ? Situation::Source::kPresent : Situation::Source::kNone;
  out.owner = remnant.facts.is_source ? Situation::Owner::kSource : Situation::Owner::kOwn;
  out.history = remnant.is_held && is_cel ? Situation::History::kDeletionHeld
                                          : Situation::History::kGraceOver;
  out.is_unknown_to_kyverno = remnant.is_unknown_to_kyverno;
  return out;
}

// Returns true if the object is an RBAC object, and the API server says that its trigger is gone.
base::Result<bool> IsRevoked(ClusterClient& client, const ObjectRef& ref, const Value& object) {
  if (!IsRbac(*ref.resource)) return false;
  PC_ASSIGN(const std::optional<ObjectRef> trigger,
            LocateTrigger(client, ref, std::string(GenerateLabel(object, "trigger-uid"))));
  return trigger && trigger->name.empty();
}

// Deletes one *remnant*, an object whose rule has been removed, if Decide says so. It first
// completes `situation` with what only the object and its trigger can tell.
base::Result<void> SettleRemnant(const Writer& writer, const std::string& id,
                                 const RuleRecord& record, const Value& object,
                                 const Remnant& known, Situation situation) {
  const ObjectRef& ref = known.ref;
  const Decision at_most = Decide(situation);
  if (at_most.action == Action::kHoldDeletion && writer.log != nullptr)
    Announce(*writer.log, PolicyKey::OfRule(id).Describe(), {{ref, known.uid}, at_most});
  if (at_most.action != Action::kDelete || known.is_applied || known.is_left_for_successor ||
      IsIrreplaceable(known, known.MayBePassword(record)))
    return {};
  if (!known.is_confirmed && !CountsAsOriginal(*ref.resource, object)) {
    situation.owner = Situation::Owner::kCopy;
  } else if (!known.is_paired()) {
    PC_ASSIGN(const std::optional<ObjectRef> trigger,
              LocateTrigger(writer.client, ref, std::string(GenerateLabel(object, "trigger-uid"))));
    if (!trigger || trigger->name.empty()) situation.owner = Situation::Owner::kUnpaired;
  }
  const Decision decision = Decide(situation);
  if (decision.action == Action::kDelete)
    return DeleteDownstream(writer, ref, object, decision.reason);
  if (writer.log != nullptr)
    writer.log->Write(telemetry::Level::kWarning,
                      decision.reason == Reason::kIsCopy ? kCopyMessage : kUnclaimedMessage,
                      {{"object", ref.Describe()}});
  return {};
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
  if (policy.is_null()) return Moment{NowSeconds(), 0};
  Moment out = CreationOf(policy);
  if (IntegerAt(policy, {"metadata", "generation"}) > 1)
    out.seconds = LastWriteOf(policy).by_anyone;
  return out;
}

base::Result<std::int64_t> CurrentVersion(ClusterClient& client, const std::string& id,
                                          const RuleRecord& record) {
  base::Arena arena;
  PC_ASSIGN(const ObjectRef ref, PolicyOf(client, id, record));
  PC_ASSIGN(const Value list, client.Get(ref.resource->Path() + "?limit=1", arena));
  return CreationOf(list).version;
}

bool IsGoneNow(ClusterClient& client, const std::string& id, RuleRecord record) {
  if (record.api_version.empty()) return false;
  const base::Result<ObjectRef> ref = PolicyOf(client, id, record);
  if (!ref.ok()) return false;
  base::Arena arena;
  const base::Result<Value> policy = client.Get(ref->Path(), arena);
  return policy.ok() && !ReadSettings(*policy, id, record);
}

bool IsGoneNow(ClusterClient& client, const std::string& id) {
  const bool is_cel = RuleKindOf(PolicyKey::OfRule(id).kind) == RuleKind::kCel;
  RuleRecord record;
  record.api_version = is_cel ? "policies.kyverno.io/v1" : "kyverno.io/v1";
  return IsGoneNow(client, id, record);
}

base::Result<std::optional<RuleRecord>> LastSettings(ClusterClient& client, const std::string& id,
                                                     RuleRecord record, std::int64_t recent) {
  base::Arena arena;
  PC_ASSIGN(const ObjectRef ref, PolicyOf(client, id, record));
  // Read the policy's watch history, because a user may have told it to keep its generated objects
  // just before deleting it.
  auto history = client.History(ref, std::to_string(record.version), arena);
  if (!history.ok() && recent > record.version)
    history = client.History(ref, std::to_string(recent), arena);
  PC_ASSIGN(const Value policy, client.Get(ref.Path(), arena));
  if (ReadSettings(policy, id, record)) return std::optional<RuleRecord>();
  if (!history.ok()) return history.error();
  if (history->empty() || !LeadsTo(history->back(), policy))
    return base::Error(base::ErrorCode::kInvalid, "the last version of the policy is not known");
  for (const Value& event : *history) ReadSettings(MapAt(event, "object"), id, record);
  record.deletes = record.deletes && schema::IsLabelValue(ref.name);
  if (record.deletes) PC_TRY(CheckDefinition(client, ref, record));
  return std::optional(std::move(record));
}

Remnant Remnant::Of(const Downstream& object, const ObjectFacts& facts, const TriggerState& state,
                    const RuleRecord& record) {
  // Copies, and objects over which a user has applied a manifest, stay in any case. So they have no
  // deletion to hold.
  const bool can_go = !facts.is_copy && !state.marks.applied.contains(object.uid);
  Remnant out{object, facts, can_go && state.MayHoldDeletionOf(object)};
  out.is_applied = object.is_applied || state.marks.applied.contains(object.uid);
  out.is_unknown_to_kyverno = can_go && (object.is_unknown_to_kyverno || record.lacks_marks ||
                                         state.marks.unknown_to_kyverno.contains(object.uid));
  return out;
}

Decision FateOfRemnant(const std::string& id, const RuleRecord& record, const Remnant& remnant,
                       const PolicyView& view) {
  return Decide(AfterRemoval(id, record, remnant, view));
}

base::Result<bool> DeleteWithRule(const Writer& writer, const PolicyView& view,
                                  const std::string& id, const RuleRecord& record,
                                  std::span<const ResourcePtr> generated,
                                  const std::map<std::string, Remnant>& known,
                                  bool had_grace_period) {
  ClusterClient& client = writer.client;
  base::Arena arena;
  PC_ASSIGN(const ObjectRef ref, PolicyOf(client, id, record));
  PC_ASSIGN(const Value policy, client.Get(ref.Path(), arena));
  if (RuleRecord unused; ReadSettings(policy, id, unused)) return false;
  PC_TRY(CheckDefinition(client, ref, record));

  const std::string selector = std::string(kPolicyNameLabel) + "=" + ref.name;
  const ListOptions options{.ns = ref.ns, .label_selector = selector, .metadata_only = true};
  const bool is_unnoticed = KyvernoPrediction(view).LosesAtRemoval(policy);
  const bool is_renamed = had_grace_period && TwinOf(*view.catalog, id, record) != nullptr;
  std::optional<base::Error> failure;
  for (const ResourcePtr& watched : generated) {
    const ResourcePtr resource = client.resources()->Served(*watched);
    if (resource == nullptr) {
      if (client.resources()->IsStale(watched->group))
        failure = Transient("the API of " + watched->name() + " is down");
      continue;
    }
    const base::Result<void> listed = client.List(*resource, options, [&](const Value& object) {
      if (Owner::Of(object, *view.catalog).rule != id) return true;
      if (is_renamed) {
        const base::Result<bool> is_revoked =
            IsRevoked(client, ObjectRef::Of(resource, object), object);
        if (!is_revoked.ok()) failure = is_revoked.error();
        if (!is_revoked.value_or(false)) return true;
      }
      const auto seen = known.find(std::string(MetadataField(object, "uid")));
      Remnant remnant = seen == known.end() ? Remnant() : seen->second;
      remnant.ref = ObjectRef::Of(resource, object);
      remnant.facts.is_clone = !GenerateLabel(object, "source-uid").empty();
      remnant.is_applied = had_grace_period ? remnant.is_applied || IsAppliedByOthers(object)
                                            : HasOwnContent(remnant.ref, object);
      remnant.is_unknown_to_kyverno =
          remnant.is_unknown_to_kyverno || is_unnoticed || record.lacks_marks;
      const base::Result<void> deleted = SettleRemnant(writer, id, record, object, remnant,
                                                       AfterRemoval(id, record, remnant, view));
      if (!deleted.ok()) failure = deleted.error();
      return !writer.may_write || writer.may_write();
    });
    const auto is_of_resource = [&](const auto& item) {
      return item.second.ref.resource->name() == resource->name();
    };
    // A failure to list a kind is ignored if the rule is not known to have objects of it, so that
    // the removal can finish.
    if (!listed.ok() && !record.paired.contains(resource->name()) &&
        std::ranges::none_of(known, is_of_resource))
      continue;
    // kNotFound is transient here: discovery has not caught up with a change of API versions yet.
    if (!listed.ok())
      failure = listed.error().code == base::ErrorCode::kNotFound
                    ? Transient(listed.error().message)
                    : listed.error();
  }
  if (failure) return *failure;
  if (writer.may_write && !writer.may_write()) return Transient("the deletion was interrupted");
  return true;
}

}  // namespace portcullis::background

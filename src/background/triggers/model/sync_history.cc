// Works out why a generated object differs from its rule: a user has edited it, the object that it
// is cloned from has changed, or its update is *held* (waits for the user's approval).

#include "background/triggers/model/sync_history.h"

#include <algorithm>
#include <optional>
#include <string>

namespace portcullis::background {
namespace {

using doc::Value;

// Returns true if the object seems to have been edited. It is for an object that this leader has
// not yet seen agree with this rule and trigger.
bool LooksEdited(const SyncHistory::Inputs& in) {
  // After a takeover, the controllers have written the object last, and only its stored hold shows
  // the edit.
  const UpdateHold* hold = in.task.StoredHoldOf(std::string(MetadataField(in.live, "uid")));
  if (!in.is_own && hold != nullptr && hold->is_edit) return true;
  if (in.is_volatile) return in.prediction.HoldsOldEditOf(in.task, in.live);
  if (IsWrittenByOthers(in.live)) return true;
  // A difference without a trace of an edit does not count, because the last leader may have
  // written the object from a source that was just changing.
  if (IsOriginal(in.live) && !CanBeEdited(in.live, in.wanted, ObjectPart::kBody) &&
      !CanBeEdited(in.live, in.wanted, ObjectPart::kMetadata))
    return false;
  // If the object is newer than its trigger, source and rule, a difference must come from an edit
  // that removed fields.
  constexpr unsigned kChanges =
      kCreated | kUpdated | kTriggerChanged | kUpdateRecorded | kSourceChanged | kRuleChanged;
  return in.is_own && in.task.request.empty() && !in.task.Has(kChanges) &&
         CreationOf(in.live).version >
             std::max({CreationOf(in.trigger).version, CreationOf(in.source).version,
                       in.task.rule_version});
}

// Returns the hashes that `live` had when it last agreed with its rule, as far as this leader or
// the previous one knows them.
Fingerprint LastFingerprint(const RuleTask& task, const ObjectRef& ref, const Value& live) {
  const std::string uid(MetadataField(live, "uid"));
  if (const Downstream* known = task.state.Find(uid)) return known->synced;
  const auto stored = task.unlisted.find(ref.resource->name());
  if (stored == task.unlisted.end() || !stored->second.Covers(uid, CreationOf(live).seconds))
    return {};
  return {.layout = FieldLayout::Of(live).AsStored(&stored->second)};
}

// Compares the object with `synced`, its hashes from when it last agreed with its rule. Returns
// whether its body, its metadata or its source has been edited since, or nothing.
Situation::History EditOf(const SyncHistory::Inputs& in, const Fingerprint& synced) {
  using enum Situation::History;
  if (synced.is_known()) {
    const Fingerprint now = Fingerprint::Of(in.live);
    if (now.body != synced.body) return kEdited;
    if (now.metadata != synced.metadata) return kMetadataEdited;
  } else if (LooksEdited(in)) {
    return kEdited;
  } else if (synced.layout) {
    const FieldLayout now = FieldLayout::Of(in.live);
    if (now.body != synced.layout->body && CanBeEdited(in.live, in.wanted, ObjectPart::kBody))
      return kEdited;
    if (now.metadata != synced.layout->metadata &&
        CanBeEdited(in.live, in.wanted, ObjectPart::kMetadata))
      return kMetadataEdited;
  }
  return in.task.Has(kSourceChanged) ? kSourceEdited : kInSync;
}

// Returns true if a difference may come from a change since Portcullis took charge of the rule,
// such as a change during the pause of a migration.
bool HasChangedSinceStart(const SyncHistory::Inputs& in) {
  const auto is_newer = [&](const Value& object) {
    return !object.is_null() && LastWriteOf(object).by_anyone > in.task.migration.followed_since;
  };
  return in.task.Has(kSourceChanged) ||
         (in.task.Has(kRuleChanged) && in.task.migration.saw_rule_edit) ||
         !in.task.request.empty() || is_newer(in.trigger) || is_newer(in.source);
}

// Returns true if `source` has replaced the clone's original source. Any user can remove the label
// source-uid, so `source` must also be newer than the rule's last write of the clone.
bool IsNewSourceOf(const Value& clone, const Value& source) {
  return !source.is_null() && MetadataField(source, "uid") != GenerateLabel(clone, "source-uid") &&
         CreationOf(source).seconds >=
             std::max(CreationOf(clone).seconds, LastWriteOf(clone).of_controllers);
}

}  // namespace

SyncHistory SyncHistory::Of(const Inputs& in) {
  using enum Situation::History;
  if (IsReleased(in.live)) return {kReleased};
  const std::string uid(MetadataField(in.live, "uid"));
  const Fingerprint synced = in.is_own ? LastFingerprint(in.task, in.ref, in.live) : Fingerprint();
  const Situation::History edit = EditOf(in, synced);
  // The update of another rule's or trigger's object stays held (left to the user) if this trigger
  // has held any update, because the journal may not say which one.
  if (!in.is_own && !in.prediction.FindsHoldsAgain() &&
      (in.task.state.marks.is_behind || in.task.StoredHoldOf(uid) != nullptr))
    return {kUpdateHeld};
  const bool is_random = in.is_volatile;

  if (const auto hold = in.task.state.marks.held_updates.find(uid);
      hold != in.task.state.marks.held_updates.end()) {
    // A held edit ends when the user takes it back. With random values, only the stored hashes can
    // show that, because the object never agrees with the rule's output.
    if (hold->second.is_edit)
      return is_random && synced.is_known() && edit != kEdited ? SyncHistory{edit}
                                                               : SyncHistory{kEdited, true};
    const bool follows_source = hold->second.source != 0 && !in.source.is_null() &&
                                hold->second.source != Fingerprint::Of(in.source).body &&
                                LastWriteOf(in.live).by_others == 0;
    return {follows_source ? kSourceEdited : kUpdateHeld};
  }
  // New random values always differ, so there is nothing to compare.
  if (!in.task.migration.needs_comparison || synced.is_known() || (is_random && in.is_own))
    return {edit};
  if (IsWrittenByOthers(in.live) || !HasChangedSinceStart(in)) return {kUpdateHeld};
  // The hashes from the previous leader show that a field was removed. That is an edit, whatever
  // else has changed.
  if (edit == kEdited && synced.layout && synced.layout->body != FieldLayout::Of(in.live).body)
    return {edit};
  return {in.task.Has(kSourceChanged) ? kSourceEdited : kInSync};
}

bool IsTakenByUser(const RuleTask& task, const ObjectRef& ref, const Value& live,
                   const Value& source) {
  const std::string uid(MetadataField(live, "uid"));
  if (task.applied != nullptr && task.applied->contains(uid)) return true;
  const std::optional<FieldLayout> layout = LastFingerprint(task, ref, live).layout;
  if (!layout || task.state.marks.held_updates.contains(uid)) return false;
  const Downstream unlisted{ref, uid};
  const Downstream* known = task.state.Find(uid);
  if (known == nullptr) known = &unlisted;
  // A deletion that is held but not listed yet does not protect an RBAC object or a clone. It may
  // only be waiting for the trigger's recorded update, which deletes the object at once.
  const auto hold = task.state.holds.find(ref.Key());
  const bool may_be_revoked = hold != task.state.holds.end() && hold->second.announce_at != 0 &&
                              hold->second.decision.reason != Reason::kSourceMissing &&
                              GrantsAccess(ref, live);
  const bool awaits_deletion =
      known->grace || known->is_kept || (task.state.MayHoldDeletionOf(*known) && !may_be_revoked);
  // A new rule or a new source shows that no rule generated the object for some time.
  const bool was_ungenerated = awaits_deletion || task.HasUnsettled(kIntroduced) ||
                               known->is_of_deleted_policy || IsNewSourceOf(live, source);
  return was_ungenerated && HasManifestOfOthers(live) && FieldLayout::Of(live) != layout;
}

UpdateHold HoldAfter(const RuleTask& task, const Decision& decision, const Value& live,
                     const Value& source) {
  const auto& holds = task.state.marks.held_updates;
  if (const auto old = holds.find(std::string(MetadataField(live, "uid"))); old != holds.end())
    return old->second;
  const bool is_stale_clone = decision.reason == Reason::kDifferedFirst && !source.is_null();
  return {decision.reason == Reason::kEditWithOperations ||
              decision.reason == Reason::kEditOfRandomValues,
          is_stale_clone ? Fingerprint::Of(source).body : 0};
}

Situation::History HistoryOfUnwanted(const RuleTask& task, const Downstream& object,
                                     bool is_dropped) {
  using enum Situation::History;
  if (object.grace) return object.grace->is_over ? kGraceOver : kInGrace;
  if (task.state.MayHoldDeletionOf(object) && !is_dropped) return kDeletionHeld;
  return task.Has(kSourceChanged) ? kSourceEdited : kInSync;
}

}  // namespace portcullis::background

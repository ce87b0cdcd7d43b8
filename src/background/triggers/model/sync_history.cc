#include "background/triggers/model/sync_history.h"

#include <algorithm>
#include <optional>
#include <string>

namespace portcullis::background {
namespace {

using doc::Value;
using History = Situation::History;

std::string UidOfLive(const SyncHistory::Inputs& in) {
  return std::string(MetadataField(in.live, "uid"));
}

// Returns true if only an edit that removed fields can explain why the object differs from its
// rule: it was written after its trigger, source and rule, and none of those has just changed.
bool MustHaveLostFields(const SyncHistory::Inputs& in) {
  constexpr unsigned kChanges =
      kCreated | kUpdated | kTriggerChanged | kUpdateRecorded | kSourceChanged | kRuleChanged;
  const std::int64_t last_change = std::max(
      {CreationOf(in.trigger).version, CreationOf(in.source).version, in.task.rule_version});
  return in.is_own && in.task.request.empty() && !in.task.Has(kChanges) &&
         CreationOf(in.live).version > last_change;
}

// Guesses from managedFields whether the object was edited. That is needed while this leader has
// not seen the object agree with this rule and trigger.
bool LooksEdited(const SyncHistory::Inputs& in) {
  // After a takeover, the controllers have written the object last, and only its stored hold shows
  // the edit.
  const UpdateHold* hold = in.task.StoredHoldOf(UidOfLive(in));
  if (!in.is_own && hold != nullptr && hold->is_edit) return true;
  if (in.is_volatile) return in.prediction.HoldsOldEditOf(in.task, in.live);
  if (IsWrittenByOthers(in.live)) return true;
  // A difference without a trace of an edit does not count, because the last leader may have
  // written the object from a source that was just changing.
  const bool has_trace = !IsOriginal(in.live) ||
                         CanBeEdited(in.live, in.wanted, ObjectPart::kBody) ||
                         CanBeEdited(in.live, in.wanted, ObjectPart::kMetadata);
  return has_trace && MustHaveLostFields(in);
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

// Returns the history of an object that nobody has edited.
History Unedited(const RuleTask& task) {
  return task.Has(kSourceChanged) ? History::kSourceEdited : History::kInSync;
}

// Finds an edit by the best evidence there is. `synced` has this leader's hashes of the object's
// values, or the previous leader's hashes of its fields, or nothing.
History EditOf(const SyncHistory::Inputs& in, const Fingerprint& synced) {
  if (synced.is_known()) {
    const Fingerprint now = Fingerprint::Of(in.live);
    if (now.body != synced.body) return History::kEdited;
    return now.metadata != synced.metadata ? History::kMetadataEdited : Unedited(in.task);
  }
  if (LooksEdited(in)) return History::kEdited;
  if (!synced.layout) return Unedited(in.task);
  const FieldLayout now = FieldLayout::Of(in.live);
  if (now.body != synced.layout->body && CanBeEdited(in.live, in.wanted, ObjectPart::kBody))
    return History::kEdited;
  if (now.metadata != synced.layout->metadata &&
      CanBeEdited(in.live, in.wanted, ObjectPart::kMetadata))
    return History::kMetadataEdited;
  return Unedited(in.task);
}

// Returns true if the object belongs to another rule or trigger, and an update of it may be held.
// Any held update of this trigger counts, because the journal may not say which one it is.
bool MayBeHeldElsewhere(const SyncHistory::Inputs& in) {
  return !in.is_own && !in.prediction.FindsHoldsAgain() &&
         (in.task.state.marks.is_behind || in.task.StoredHoldOf(UidOfLive(in)) != nullptr);
}

// An earlier run has held the object's update. This says whether that hold goes on.
SyncHistory UnderHold(const SyncHistory::Inputs& in, const UpdateHold& hold,
                      const Fingerprint& synced) {
  if (hold.is_edit) {
    // The hold ends when the user takes the edit back. With random values, only the hashes can show
    // that, because the object never agrees with the rule's output.
    const History edit = EditOf(in, synced);
    const bool is_taken_back = in.is_volatile && synced.is_known() && edit != History::kEdited;
    return {is_taken_back ? edit : History::kEdited, /*is_edit_held=*/!is_taken_back};
  }
  // The hold of an outdated clone ends when its source changes, unless somebody has edited the
  // clone.
  const bool has_new_source =
      hold.source != 0 && !in.source.is_null() && hold.source != Fingerprint::Of(in.source).body;
  const bool has_ended = has_new_source && LastWriteOf(in.live).by_others == 0;
  return {has_ended ? History::kSourceEdited : History::kUpdateHeld};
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

// Portcullis compares the object with its rule for the first time, so a difference may date from
// Kyverno's time. The update is held unless a later change explains the difference.
History AtFirstComparison(const SyncHistory::Inputs& in, const Fingerprint& synced) {
  if (IsWrittenByOthers(in.live) || !HasChangedSinceStart(in)) return History::kUpdateHeld;
  // If the previous leader's hashes show that a field was removed, that is an edit all the same.
  const bool has_lost_field = synced.layout && synced.layout->body != FieldLayout::Of(in.live).body;
  return has_lost_field && EditOf(in, synced) == History::kEdited ? History::kEdited
                                                                  : Unedited(in.task);
}

// Returns true if `source` has replaced the clone's original source. Any user can remove the label
// source-uid, so `source` must also be newer than the rule's last write of the clone.
bool IsNewSourceOf(const Value& clone, const Value& source) {
  return !source.is_null() && MetadataField(source, "uid") != GenerateLabel(clone, "source-uid") &&
         CreationOf(source).seconds >=
             std::max(CreationOf(clone).seconds, LastWriteOf(clone).of_controllers);
}

// Returns true if the object is about to be deleted or is kept, or if its deletion may be held.
bool AwaitsDeletion(const RuleTask& task, const Downstream& known, const Value& live) {
  if (known.grace || known.is_kept) return true;
  // A hold that is not listed yet does not count for an RBAC object or a clone. It may only be
  // waiting for the trigger's recorded update, which deletes the object at once.
  const auto hold = task.state.holds.find(known.ref.Key());
  const bool may_be_revoked = hold != task.state.holds.end() && hold->second.announce_at != 0 &&
                              hold->second.decision.reason != Reason::kSourceMissing &&
                              GrantsAccess(known.ref, live);
  return task.state.MayHoldDeletionOf(known) && !may_be_revoked;
}

}  // namespace

SyncHistory SyncHistory::Of(const Inputs& in) {
  if (IsReleased(in.live)) return {History::kReleased};
  if (MayBeHeldElsewhere(in)) return {History::kUpdateHeld};
  const Fingerprint synced = in.is_own ? LastFingerprint(in.task, in.ref, in.live) : Fingerprint();
  const auto& holds = in.task.state.marks.held_updates;
  if (const auto hold = holds.find(UidOfLive(in)); hold != holds.end())
    return UnderHold(in, hold->second, synced);
  // New random values always differ, so the rule's own object with such values is not compared.
  const bool is_first_comparison =
      in.task.migration.needs_comparison && !synced.is_known() && !(in.is_volatile && in.is_own);
  return {is_first_comparison ? AtFirstComparison(in, synced) : EditOf(in, synced)};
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
  // A new rule or a new source also shows that no rule generated the object for some time.
  const bool was_ungenerated =
      AwaitsDeletion(task, *known, live) || task.HasUnsettled(kIntroduced) ||
      task.FactsOf(*known).is_of_deleted_policy || IsNewSourceOf(live, source);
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

History HistoryOfUnwanted(const RuleTask& task, const Downstream& object, bool is_dropped) {
  if (object.grace) return object.grace->is_over ? History::kGraceOver : History::kInGrace;
  return task.state.MayHoldDeletionOf(object) && !is_dropped ? History::kDeletionHeld
                                                             : Unedited(task);
}

}  // namespace portcullis::background

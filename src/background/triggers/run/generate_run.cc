// Runs one generate rule for one trigger, for example to give a new Namespace its Secret. This file
// creates, updates or takes over the objects that the rule generates now (the *wanted* ones).
// *Marks* are facts for the next leader, such as a *hold*: an update that waits for the user.

#include "background/triggers/run/generate_run.h"

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>

#include "background/triggers/model/sync_history.h"
#include "background/triggers/run/clone_sources.h"
#include "background/triggers/run/object_advice.h"
#include "background/triggers/run/rule_life.h"

namespace portcullis::background {

using match::Operation;

Situation GenerateRun::Described(unsigned ignored_causes) const {
  const auto has = [&](unsigned causes) { return Has(causes & ~ignored_causes); };
  using Event = Situation::Event;
  Situation out = prediction_.NewSituation();
  out.form = rule_.is_cel()         ? Situation::Form::kCel
             : rule_.has_one_target ? Situation::Form::kOneObject
             : rule_.has_loops      ? Situation::Form::kLoop
                                    : Situation::Form::kCloneList;
  out.upkeep = rule_.synchronizes                ? Situation::Upkeep::kSynchronized
               : rule_.applies && rule_.is_cel() ? Situation::Upkeep::kOnRequest
                                                 : Situation::Upkeep::kNone;
  // A rule that does not synchronize looks at existing triggers only when it is new or edited.
  if (rule_.synchronizes ? has(kIntroduced) : has(kExisting) && !rule_.is_unlisted) {
    out.rule_change = Situation::RuleChange::kIntroduced;
  } else if (has(kRuleChanged) || (has(kMatchChanged) && !out_.matched)) {
    out.rule_change = Situation::RuleChange::kEdited;
  }
  out.matches_every_request = rule_.after_update == Deletes::kAlways;
  const bool is_fresh = has(kCreated | kUpdated) || !task_.request.empty();
  out.event = is_fresh || (draws_values_ && update_.matches) ? Event::kRequested
              : has(kTriggerChanged | kUpdateRecorded)       ? Event::kChanged
                                                             : Event::kNone;
  out.saw_rule_edit = task_.migration.saw_rule_edit;
  return out;
}

base::Result<void> GenerateRun::OnTriggerRead(const ObjectRef& trigger, const Value& stored) {
  trigger_ = trigger;
  stored_trigger_ = stored;
  return {};
}

base::Result<void> GenerateRun::OnEvaluated() {
  lookups_ =
      RuleLookups::Of(evaluator_.memo(), rule_, request_.ns, *writer_.client.resources(), arena_);
  out_.sources = lookups_.sources;
  const std::string& update =
      out_.is_update && rule_.deletes_on_record ? task_.request : task_.update;
  if (!update.empty()) {
    PC_ASSIGN(update_, RecordedUpdate::Evaluate(writer_.client, view_, rule_, update));
  }
  const bool has_failed = out_.error.has_value();
  if (rule_.is_volatile) DecideAboutValues();
  WriteProduced();
  if (!has_failed || !unwritten_.empty()) out_.unwritten = unwritten_;
  if (rule_.is_volatile && !keeps_values_ && !has_kept_password_ && out_.has_written &&
      out_.is_done() && !HasSkippedWrites() && out_.awaited_deletions.empty())
    out_.drawn_version = CreationOf(TriggerObject()).version;
  Situation situation = Described(task_.settled_causes);
  situation.result = ResultOfRun(has_failed);
  for (const base::Error& refusal : refusals_) NoteFailure(refusal);
  if (has_put_write_off_) NoteWait(Wait::kJournal);
  if (!out_.is_done() && !has_failed && rotates_passwords_ &&
      HasWrittenAllRandomObjects().value_or(false))
    out_.retry_causes |= kValuesReplaced;
  // A run that keeps its random values ignores the trigger's event, because the names of the
  // existing objects may be random too.
  if (keeps_values_ && out_.matched) situation.event = Situation::Event::kNone;
  // The rule has a result but has not matched, so `match` still holds and the preconditions have
  // turned false. If they read more than the trigger, Kyverno may not act on that change.
  if (!out_.matched && !out_.findings.empty() && rule_.has_unsteady_conditions)
    may_miss_trigger_ = true;
  PC_ASSIGN(const bool is_settled, SettleUnwanted(situation));
  if (!out_.awaited_deletions.empty()) NoteWait(Wait::kOtherTriggers);
  if (!is_settled || !out_.awaited_deletions.empty() || situation.result == Result::kUnknown)
    return {};
  if (out_.is_done()) {
    out_.progress = RuleOutcome::Progress::kDecidedAll;
  } else if (rule_.synchronizes && !has_failed && !draws_values_ && !awaits_replacement_) {
    out_.progress = RuleOutcome::Progress::kOnlyWritesRemain;
  }
  return {};
}

bool GenerateRun::IsCreation() const {
  return task_.request.empty()
             ? Has(kCreated)
             : request_.operation == Operation::kCreate && request_.sub_resource.empty();
}

const Downstream* GenerateRun::Known(const Value& live) const {
  return task_.state.Find(MetadataField(live, "uid"));
}

bool GenerateRun::IsUnknownToKyverno(const Value& live) const {
  const Downstream* known = Known(live);
  return (known != nullptr && known->is_unknown_to_kyverno) ||
         task_.state.marks.unknown_to_kyverno.contains(std::string(MetadataField(live, "uid")));
}

bool GenerateRun::HasBorrowedRequest() const {
  return task_.is_request_inherited && DependsOnRequest(rule_) && !downstreams().empty();
}

bool GenerateRun::MayInherit(const ObjectRef& ref, const Value& live) const {
  return CreationOf(live).seconds <= task_.rule_written ||
         task_.state.contested.contains(ref.Key());
}

RunEvidence GenerateRun::Evidence() const {
  return {task_, IsCreation(), update_.matches, may_miss_trigger_, is_exempt_};
}

bool GenerateRun::WouldGoWithItsRule(const Value& live) const {
  const std::string id = OwnerOf(live).rule;
  if (task_.IsOffered(id, MetadataField(live, "uid"))) return true;
  if (task_.removed_rules == nullptr || !task_.removed_rules->contains(id)) return false;
  Remnant remnant;
  remnant.facts.is_clone = !GenerateLabel(live, "source-uid").empty();
  return FateOfRemnant(id, task_.removed_rules->at(id), remnant, view_).action == Action::kDelete;
}

Owner GenerateRun::OwnerOf(const Value& object) const { return Owner::Of(object, *view_.catalog); }

NameOwnership GenerateRun::Names() const {
  return {writer_, view_, task_, lookups_, owner_, only_adopts_, IsCreation()};
}

base::Result<void> GenerateRun::Write(const policy::ProducedObject& produced) {
  const Value& object = produced.object;
  PC_ASSIGN(const ResourcePtr resource,
            writer_.client.ResourceOf(object.StringAt("apiVersion"), object.StringAt("kind")));
  const ObjectRef ref = ObjectRef::Of(resource, object);
  if (!ref.is_valid())
    return base::Error(
        base::ErrorCode::kInvalid,
        "cannot generate " + ref.Describe() + ": the name or namespace is missing or invalid");
  if (!wanted_.insert(ref.Key()).second) return {};
  base::Result<void> written = WriteWanted(produced, ref);
  if (!written.ok()) unwritten_.insert(ref.Key());
  return written;
}

base::Result<void> GenerateRun::WriteWanted(const policy::ProducedObject& produced,
                                            const ObjectRef& ref) {
  Value wanted = produced.object;
  const Value source = SourceOf(*view_.catalog, rule_, lookups_, ref, wanted);
  if (rule_.is_cel())
    wanted = WithGenerateLabels(wanted, *rule_.policy->info, TriggerObject(), source, arena_);
  wanted = Storable(*ref.resource, wanted, arena_);
  if (!source.is_null()) wanted = WithoutTracking(wanted, source, arena_);
  PC_ASSIGN(const Value live, writer_.client.Get(ref.Path(), arena_));
  for (const Downstream& known : downstreams()) {
    if (known.ref.Key() == ref.Key() && known.uid != MetadataField(live, "uid"))
      out_.vanished.insert(known.uid);
  }
  if (live.is_null()) return UnlessRefusal(ref, Create(ref, wanted, source));
  if (const DoomedObject found(MetadataField(live, "uid"), OwnerOf(live).trigger_uid);
      task_.doomed != nullptr && IsDoomedSince(*task_.doomed, found, task_.appeared_milliseconds)) {
    out_.awaited_deletions.insert(found);
    return {};
  }
  if (HasBorrowedRequest() && Known(live) != nullptr) return {};
  if (IsTakenByUser(task_, ref, live, source)) {
    LeaveToUser(live);
    if (Known(live) == nullptr && !only_adopts_) out_.contested.push_back(ref);
    return {};
  }

  Situation situation = Described();
  situation.result = Result::kGenerates;
  PC_ASSIGN(situation.owner, Names().Of(ref, live, produced.object));
  // A request that the rule does not match takes no object from another trigger. Nor does a failing
  // trigger take back an object that it has lost, or two triggers would take it from each other
  // forever.
  const bool has_had_its_turn = task_.quick_retries_exhausted && Known(live) != nullptr &&
                                task_.request.empty() && task_.update.empty() &&
                                !task_.HasUnsettled(kUpdated);
  if ((only_adopts_ || has_had_its_turn) && situation.owner == Ownership::kOtherTrigger)
    situation.event = Situation::Event::kNone;
  const bool is_own = situation.owner == Ownership::kOwn;
  if (only_adopts_ && situation.owner == Ownership::kForeign && !source.is_null())
    out_.stale_clones.emplace(MetadataField(live, "uid"), OwnerOf(live));
  const SyncHistory history = SyncHistory::Of(
      {task_, prediction_, TriggerObject(), ref, live, wanted, source, is_own, rule_.is_volatile});
  situation.history = Names().IsRestored(live) ? History::kInSync : history.state;
  situation.keeps_edits = history.is_edit_held;
  if (rule_.is_volatile) {
    // A new trigger or rule has no values of its own yet.
    const bool is_first =
        !is_own && (IsCreation() || (Has(kIntroduced) && situation.owner == Ownership::kAbandoned));
    PC_ASSIGN(const bool is_replaced, HasReplacedValuesOf(ref));
    situation.values =
        (draws_values_ && !is_replaced) || is_first ? Values::kOutdated : Values::kKept;
  }
  prediction_.DescribeWanted(Evidence(), Known(live), situation);
  situation.is_unknown_to_kyverno = IsUnknownToKyverno(live);
  PC_TRY(LetAccessFollow(ref, live, source, situation, wanted));
  return UnlessRefusal(ref, SettleWanted(situation, ref, live, wanted, source));
}

// If the rule has only one object, the old one must stay until its replacement exists. And a
// recorded request must stay in the queue until all its random values are written.
bool GenerateRun::NeedsEachWrite() const {
  return rule_.has_one_target || (draws_values_ && !task_.request.empty());
}

base::Result<void> GenerateRun::UnlessRefusal(const ObjectRef& ref,
                                              const base::Result<void>& written) {
  if (written.ok()) return {};
  if (NeedsEachWrite()) return written.error();
  unwritten_.insert(ref.Key());
  refusals_.push_back(written.error());
  return {};
}

base::Result<void> GenerateRun::AwaitJournal(const ObjectRef& ref) {
  unwritten_.insert(ref.Key());
  if (NeedsEachWrite()) {
    NoteWait(Wait::kJournal);
  } else {
    has_put_write_off_ = true;
  }
  return {};
}

void GenerateRun::LeaveToUser(const Value& live) {
  if (OwnerOf(live) == owner_) out_.applied.emplace(MetadataField(live, "uid"));
  is_kept_for_user_ = true;
}

base::Result<void> GenerateRun::Create(const ObjectRef& ref, const Value& wanted,
                                       const Value& source) {
  const bool has_existed = std::ranges::any_of(
      downstreams(), [&](const Downstream& known) { return known.ref.Key() == ref.Key(); });
  missing_.insert(ref.Key());
  if (only_adopts_) return {};
  if (keeps_values_ && !has_existed &&
      !MayAdd({.ref = ref, .uid = {}, .was_clone = !source.is_null()})) {
    PC_TRY(EvaluateAgain());
    if (rule_.reads_clock || (*results_)[ref.Key()].second.is_null())
      skipped_.insert(ref.resource->name());
    PC_ASSIGN(const bool is_steady, IsSteadyAccess(ref));
    if (!is_steady) return {};
  }
  if (!IsFresh() && IsLeaving(ref.ns)) return {};
  if (!IsFresh()) PC_TRY(CheckPolicyIsCurrent());
  return Store(ref, wanted, source, has_existed);
}

base::Result<void> GenerateRun::Store(const ObjectRef& ref, const Value& wanted,
                                      const Value& source, bool has_existed) {
  if (rule_.synchronizes && rule_.is_volatile && !rule_.has_one_target)
    out_.retry_causes |= kUnfinished;
  base::Result<Value> created = writer_.Create(ref, wanted, {.applies = rule_.applies}, arena_);
  if (!created.ok() && IsTransient(created.error())) out_.maybe_created.insert(ref.Key());
  if (!created.ok())
    return !IsTransient(created.error()) && IsLeaving(ref.ns) ? base::Result<void>()
                                                              : created.TakeError();
  out_.objects.push_back({.ref = ref,
                          .uid = std::string(MetadataField(*created, "uid")),
                          .was_clone = !source.is_null(),
                          .saw_source = Evidence().FollowsSourceOfCreated(source, has_existed),
                          .created = CreationOf(*created).seconds,
                          .synced = Fingerprint::Of(*created)});
  Written(*created);
  return {};
}

base::Result<bool> GenerateRun::DeleteForNewRole(const ObjectRef& ref, const Value& live,
                                                 const Value& wanted) {
  if (IsTerminating(live))
    return base::Error(base::ErrorCode::kInvalid, "a finalizer delays its deletion");
  PC_TRY(writer_.Create(ref, wanted, {.is_dry_run = true}, arena_));
  // A second dry run uses an unused name, because only then does the response show what mutating
  // policies do.
  const ObjectRef free{ref.resource, ref.ns, ref.name + "-dry-run"};
  const base::Result<Value> admitted =
      writer_.Create(free, WithMetadata(wanted, "name", Value::String(free.name), arena_),
                     {.is_dry_run = true}, arena_);
  if (admitted.ok() && !ChangesRole(ref, live, *admitted)) return false;
  // After a crash, nothing else would tell the next leader that the rule applies to this trigger.
  if (!Has(kExisting | kOnceCreated) && task_.request.empty() && task_.state.request.empty())
    out_.must_recreate = true;
  // This counts as a failure, so that users learn that the old role is still granted.
  if (LacksMarks(!out_.must_recreate || task_.state.marks.must_recreate))
    return Transient(kJournalWaitMessage);
  PC_TRY(CheckPolicyIsCurrent());
  const controllers::IntendedWrite write{controllers::WriteType::kGenerated, ref.Describe(),
                                         ContentHash(wanted),
                                         std::string(MetadataField(live, "resourceVersion"))};
  if (writer_.BacksOff(write, live)) return Transient("another writer keeps changing it");
  PC_TRY(DeleteDownstream(writer_, ref, live, Reason::kOtherRole));
  writer_.Wrote(write, wanted);
  return true;
}

Downstream GenerateRun::Remembered(const ObjectRef& ref, const Value& live,
                                   const Value& source) const {
  const Downstream* known = Known(live);
  return {.ref = ref,
          .uid = std::string(MetadataField(live, "uid")),
          .was_clone = !source.is_null(),
          .saw_source = Evidence().FollowsSourceOfFound(source, known),
          .is_unknown_to_kyverno = known != nullptr && known->is_unknown_to_kyverno && !IsFresh(),
          .created = CreationOf(live).seconds};
}

base::Result<void> GenerateRun::SettleWanted(const Situation& situation, const ObjectRef& ref,
                                             Value live, Value wanted, const Value& source) {
  const Decision decision = Decide(situation);
  wanted = WithEarlierTracking(task_, decision, live, wanted, source, arena_);
  const bool is_own = situation.owner == Ownership::kOwn;
  Downstream object = Remembered(ref, live, source);
  SyncOptions options{.applies = rule_.applies,
                      .is_resync = situation.event == Situation::Event::kNone &&
                                   !Has(kSourceChanged | kRuleChanged | kObjectEdited),
                      .reason = Explain(decision.reason)};
  if (is_own && Names().IsRestored(live)) {
    out_.unknown_to_kyverno[object.uid] = prediction_.LosesRestored(rule_);
  } else if (is_own && rule_.synchronizes && OwnerOf(live) != owner_) {
    // The hold is stored first, because the object looks unedited after the next write.
    if (decision.action == Action::kHoldUpdate) {
      out_.held_updates[object.uid] = HoldAfter(task_, decision, live, source);
      if (LacksMarks(task_.state.marks.held_updates.contains(object.uid))) return AwaitJournal(ref);
      out_.held_updates.erase(object.uid);
    }
    if (decision.action != Action::kOverwrite) NoteTakeover(object, live);
    PC_ASSIGN(live, RestoreLabels(situation, decision, ref, live, wanted));
  }
  if (decision.action == Action::kOverwrite && rule_.synchronizes &&
      (is_own || OwnerOf(live).rule == rule_.id) && ChangesRole(ref, live, wanted)) {
    const base::Result<bool> deleted = DeleteForNewRole(ref, live, wanted);
    if (!deleted.ok())
      return base::Error(deleted.error().code,
                         ref.Describe() + " still grants the old role " +
                             std::string(MapAt(live, "roleRef").StringAt("name")) + ": " +
                             deleted.error().message);
    if (*deleted) return Store(ref, wanted, source, /*has_existed=*/true);
    wanted = doc::WithEntry(arena_, wanted, "roleRef", MapAt(live, "roleRef"));
  }
  if (IsAnyOf(decision.action, Action::kRelabel, Action::kOverwrite)) NoteTakeover(object, live);
  Synchronized result{false, live};
  switch (decision.action) {
    case Action::kRelabel: {
      if (!MarkTakeover(live, situation.keeps_edits || rule_.is_volatile)) return AwaitJournal(ref);
      // If the response to the update is lost, the object must still be deleted with this trigger
      // later.
      out_.maybe_created.insert(ref.Key());
      Value relabelled = Relabelled(live, wanted, arena_);
      // An object from a backup gets back its own trigger, which only has a new UID.
      if (OwnerOf(live).trigger_uid != owner_.trigger_uid && IsOriginal(live))
        relabelled = ForAnotherTrigger(ref, relabelled);
      // If the object's content differs from the rule, the watch of generated objects starts
      // another run.
      PC_TRY(writer_.Update(ref, live, relabelled, {.reason = options.reason}, arena_));
      out_.maybe_created.erase(ref.Key());
      out_.has_taken_over = true;
      object.synced.layout = FieldLayout::Of(live);  // an edit may come before the watch's event
      result = {true, {}};
      break;
    }
    case Action::kRestoreMetadata:
    case Action::kOverwrite: {
      const bool is_whole = decision.action == Action::kOverwrite;
      PC_ASSIGN(wanted, is_whole ? WithPasswordsKept(ref, live, wanted)
                                 : base::Result<Value>(WithMetadataRestored(live, wanted, arena_)));
      options.applies = options.applies && is_whole;
      options.takes_kyverno_fields =
          !Has(kIntroduced) && (situation.IsByTrigger() || Has(kRuleChanged | kSourceChanged));
      // If the response to this write is lost, a later run must not mistake the write for a user's
      // edit.
      if (situation.history != History::kEdited) out_.maybe_updated.insert(object.uid);
      PC_ASSIGN(result, Overwrite(ref, live, wanted, options));
      out_.maybe_updated.erase(object.uid);
      if (!is_own && prediction_.LosesTakenOver(Evidence()))
        out_.unknown_to_kyverno[object.uid] = true;
      break;
    }
    case Action::kHoldUpdate: {
      options.only_compares = true;
      PC_ASSIGN(result, Synchronize(writer_, ref, live, wanted, options, arena_));
      if (result.has_differed) {
        out_.held.push_back({object, decision, is_own && rule_.synchronizes});
        if (is_own) out_.held_updates[object.uid] = HoldAfter(task_, decision, live, source);
        result = {};
      }
      if (is_own) break;
      [[fallthrough]];
    }
    case Action::kYield:
    case Action::kRefuse:
      if (only_adopts_ && (decision.action == Action::kRefuse || !MayInherit(ref, live))) return {};
      out_.contested.push_back(ref);
      return decision.action == Action::kRefuse ? NameIsTaken(ref, rule_, owner_.trigger_uid)
                                                : base::Result<void>();
    default:
      if (decision.reason == Reason::kIsSource) return {};
  }
  if (!result.stored.is_null()) {
    object.synced = Fingerprint::Of(result.stored);
    if (Evidence().RelabelsInKyverno()) out_.unknown_to_kyverno[object.uid] = false;
  }
  out_.objects.push_back(std::move(object));
  if (result.has_differed) Written(live);
  return {};
}

void GenerateRun::NoteTakeover(const Downstream& object, const Value& live) {
  const Owner former = OwnerOf(live);
  if (former.rule.empty() || former == owner_) return;
  out_.taken.emplace_back(object, former);
  if (rule_.is_random) out_.retry_causes |= kHasTaken;
}

base::Result<Synchronized> GenerateRun::Overwrite(const ObjectRef& ref, Value live,
                                                  const Value& wanted, const SyncOptions& options) {
  // An unknown object that is terminating is not overwritten, because any user who may edit it can
  // keep it in that state with a finalizer.
  if (IsTerminating(live) && Known(live) == nullptr)
    return Transient(ref.Describe() + " is still being deleted");
  const std::int64_t newest = lookups_.NewestVersion();
  if (Has(kObjectEdited) ||
      (Has(kSourceChanged) && (newest == 0 || newest != task_.checked_source))) {
    PC_TRY(CheckPolicyIsCurrent());
    out_.checked_source = newest;
  }
  // Remove portcullis/overwrite first, because server-side apply would leave that annotation in
  // place.
  if (IsReleased(live) && rule_.applies) {
    PC_ASSIGN(live, writer_.Update(ref, live, WithoutRelease(live, arena_), {}, arena_));
  }
  return Synchronize(writer_, ref, live, wanted, options, arena_);
}

// The labels must be restored, because no later leader would find the object without them.
base::Result<doc::Value> GenerateRun::RestoreLabels(const Situation& situation,
                                                    const Decision& decision, const ObjectRef& ref,
                                                    const Value& live, const Value& wanted) {
  PC_ASSIGN(const bool may_be_missed, MayMissObject(ref, live));
  if (prediction_.LosesUnlabelled(situation, decision.action, may_be_missed))
    out_.unknown_to_kyverno[std::string(MetadataField(live, "uid"))] = true;
  if (decision.action == Action::kOverwrite) return live;
  return writer_.Update(ref, live, Relabelled(live, wanted, arena_),
                        {.reason = "it has lost the labels of its rule"}, arena_);
}

bool GenerateRun::LacksMarks(bool are_known) const {
  return task_.stores_marks && !(are_known && task_.state.unsaved_marks.empty());
}

bool GenerateRun::MarkTakeover(const Value& live, bool keeps_edits) {
  const std::string uid(MetadataField(live, "uid"));
  const SyncMarks& marks = task_.state.marks;
  const UpdateHold* hold = task_.StoredHoldOf(uid);
  if (hold != nullptr) out_.held_updates[uid] = *hold;
  if (!prediction_.HoldsUnfollowedObjects())
    return hold == nullptr || !LacksMarks(marks.held_updates.contains(uid));
  // Only the fields of other writers count as edits, because this rule may generate more fields
  // than the previous one.
  if (hold == nullptr && keeps_edits && CanBeEdited(live, /*wanted=*/live, ObjectPart::kBody))
    out_.held_updates[uid] = {.is_edit = true};
  // Kyverno would know the object if it had deleted it with the old rule and generated it anew, or
  // if it had run this rule for it.
  const bool is_unknown_to_kyverno =
      !WouldGoWithItsRule(live) && prediction_.LosesTakenOver(Evidence());
  out_.unknown_to_kyverno[uid] = is_unknown_to_kyverno;
  out_.wants_takeover = true;
  return !LacksMarks(marks.needs_comparison &&
                     (!is_unknown_to_kyverno || marks.unknown_to_kyverno.contains(uid)) &&
                     (!out_.held_updates.contains(uid) || marks.held_updates.contains(uid)));
}

doc::Value GenerateRun::ForAnotherTrigger(const ObjectRef& ref, const Value& relabelled) {
  const std::string uid(MetadataField(relabelled, "uid"));
  const bool is_held =
      task_.state.marks.held_updates.contains(uid) || out_.held_updates.contains(uid);
  const bool keeps_content = rule_.synchronizes && rule_.is_volatile;
  return keeps_content && IsRbac(*ref.resource) && !is_held ? WithRelease(relabelled, arena_)
                                                            : relabelled;
}

// The policy is read again, because `synchronize` may just have been turned off, and the watch of
// policies may lag.
base::Result<void> GenerateRun::CheckPolicyIsCurrent() {
  if (!is_current_) PC_TRY(CurrentPolicy(writer_.client, *rule_.policy, arena_));
  is_current_ = true;
  return {};
}

std::unique_ptr<RuleEvaluation> NewGenerateRun(const RuleEvaluation::Inputs& inputs) {
  return std::make_unique<GenerateRun>(inputs);
}

}  // namespace portcullis::background

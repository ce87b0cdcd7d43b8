// The part of GenerateRun for *unwanted* objects, which the rule no longer generates. It gathers
// the facts about each one, asks DecideTreatment, and acts.

#include <algorithm>
#include <string_view>
#include <utility>

#include "background/triggers/model/sync_history.h"
#include "background/triggers/run/clone_sources.h"
#include "background/triggers/run/generate_run.h"

namespace portcullis::background {

using match::Operation;

base::Result<void> GenerateRun::OnTriggerDeleted(const ObjectRef& trigger, const Value& stored) {
  if (!rule_.synchronizes || rule_.MatchesEvents() || downstreams().empty()) return {};
  // Wait for the watch, which is about to report the deleted trigger's last state.
  if (prediction_.NeedsEvidence() && stored.is_null() && task_.watched_version) return {};
  out_.trigger_status =
      stored.is_null() ? RuleOutcome::Trigger::kDeleted : RuleOutcome::Trigger::kTerminating;
  Situation situation = Described();
  situation.event = Situation::Event::kGone;
  situation.result = Result::kNoMatch;
  situation.matches_every_request = rule_.with_trigger == Deletes::kAlways;
  if (prediction_.NeedsEvidence()) {
    PC_ASSIGN(situation.saw_trigger_change, SawDeletion(trigger, stored, owner_.trigger_uid));
  }
  PC_TRY(ReadTriggerDefinition(*trigger.resource));
  PC_ASSIGN(const bool is_settled, SettleUnwanted(situation));
  if (!is_settled) return {};
  // Store the held deletions of a trigger that is gone, because no later run could find them again
  // if the rule is removed or stops synchronizing.
  for (const Hold& hold : out_.held) {
    if (stored.is_null()) out_.unknown_to_kyverno[hold.object.uid] = true;
  }
  out_.unpairs = out_.obsolete.empty() &&
                 (!situation.matches_every_request || !out_.held.empty() || is_kept_for_user_);
  out_.progress = RuleOutcome::Progress::kDecidedAll;
  return {};
}

base::Result<void> GenerateRun::ReadTriggerDefinition(const ApiResource& resource) {
  if (IsBuiltIn(resource)) return {};
  PC_ASSIGN(const Definition crd, Definition::Read(writer_.client, resource.name()));
  const auto& aggregated = task_.aggregated_resources;
  if (crd.exists || aggregated == nullptr || !aggregated->contains(resource.name()))
    trigger_definition_ = crd;
  return {};
}

Situation::Result GenerateRun::ResultOfRun(bool has_evaluation_failed) const {
  if (is_excepted_ || is_exempt_ || HasBorrowedRequest()) return Result::kUnknown;
  if (has_evaluation_failed && lookups_.misses_object) return Result::kMissesObject;
  // Nothing counts as obsolete after an error, or after a recorded request that does not match, is
  // a DELETE or is for a subresource. Such a request is only one among many, and only the trigger
  // as it is in the cluster can tell.
  if (!out_.is_done() || (!out_.matched && !task_.request.empty()) ||
      request_.operation == Operation::kDelete || !request_.sub_resource.empty())
    return Result::kUnknown;
  if (out_.matched && lookups_.misses_object && !rule_.has_one_target) return Result::kMissesObject;
  if (out_.matched)
    return lookups_.has_any || rule_.is_volatile ? Result::kOthersByLookup : Result::kOthers;
  if (!lookups_.has_any) return rule_.is_volatile ? Result::kNoMatchByTime : Result::kNoMatch;
  return ShowsOutputOf(evaluator_.memo(), rule_.policy->info->name) ? Result::kNoMatchByOwnOutput
                                                                    : Result::kNoMatchByLookup;
}

Situation::Owner GenerateRun::OwnershipOfUnwanted(const Downstream& known,
                                                  const Value& live) const {
  const ObjectFacts facts = task_.FactsOf(known);
  if (facts.is_source) return Ownership::kSource;
  if (MetadataField(live, "uid") != known.uid || OwnerOf(live) != owner_)
    return Ownership::kForeign;
  if (!known.is_confirmed && !CountsAsOriginal(*known.ref.resource, live)) return Ownership::kCopy;
  if (out_.trigger_status == RuleOutcome::Trigger::kDeleted && !known.is_paired())
    return Ownership::kUnpaired;
  return facts.heir ? Ownership::kShared : Ownership::kOwn;
}

base::Result<Situation::Source> GenerateRun::SourceOfUnwanted(const ObjectRef& ref,
                                                              const Value& live,
                                                              Situation::Event event) const {
  const std::string_view source = GenerateLabel(live, "source-uid");
  if (source.empty()) return Source::kNone;
  if (event == Situation::Event::kGone)
    return source == owner_.trigger_uid ? Source::kMissing : Source::kPresent;
  const auto is_read = [&](const ObjectRef& read) {
    return read.resource->name() == ref.resource->name() &&
           read.ns == GenerateLabel(live, "source-namespace");
  };
  if (out_.matched && !rule_.is_cel() && event != Situation::Event::kRequested &&
      std::ranges::none_of(out_.sources, is_read))
    return Source::kOther;
  PC_ASSIGN(const bool is_missing, LacksSource(writer_, ref, live));
  return is_missing ? Source::kMissing : Source::kPresent;
}

// The trigger is read again before a deletion, because the run's API calls may have taken seconds,
// in which it can have begun to match again.
base::Result<void> GenerateRun::CheckTriggerIsCurrent() {
  if (stored_trigger_.is_null()) return {};
  PC_ASSIGN(const Value now, writer_.client.Get(trigger_.Path(), arena_));
  if (now.is_null() || ContentHash(now) == ContentHash(stored_trigger_)) return {};
  return Transient("the trigger has changed again");
}

base::Result<bool> GenerateRun::SettleUnwanted(const Situation& of_run) {
  if (of_run.result == Result::kUnknown) return true;  // Decide would leave them all
  std::optional<base::Error> failure;
  Wait wait = Wait::kNone;
  for (const Downstream& known : downstreams()) {
    if (wanted_.contains(known.ref.Key())) continue;
    const base::Result<Wait> settled = SettleObject(of_run, known);
    wait = std::max(wait, settled.value_or(Wait::kNone));
    if (!settled.ok() && (!failure || IsTransient(settled.error()))) failure = settled.error();
  }
  NoteWait(wait);
  if (!failure) return wait == Wait::kNone;
  // A failed deletion must not sleep until another object's wait ends, and a waiting one must not
  // be set aside with a lasting error.
  return wait == Wait::kNone ? *failure : Transient(failure->message);
}

base::Result<Wait> GenerateRun::SettleObject(const Situation& of_run, const Downstream& known) {
  PC_ASSIGN(const Value live, writer_.client.Get(known.ref.Path(), arena_));
  if (MetadataField(live, "uid") != known.uid || OwnerOf(live).rule.empty())
    out_.vanished.insert(known.uid);
  if (live.is_null()) return Wait::kNone;
  UnwantedObject object = Gather(of_run, known, live);
  if (!ProtectionOf(object)) PC_TRY(GatherByReading(known, live, object));
  return CarryOut(DecideTreatment(object), known, live);
}

UnwantedObject GenerateRun::Gather(const Situation& of_run, const Downstream& known,
                                   const Value& live) const {
  UnwantedObject out{of_run, task_.FactsOf(known)};
  out.is_rbac = IsRbac(*known.ref.resource);
  out.grants_access = GrantsAccess(known.ref, live) || WasClone(known);
  const bool may_be_password = rule_.is_random && GenerateLabel(live, "source-uid").empty();
  out.is_irreplaceable = IsIrreplaceableNow(known, may_be_password);
  // If a password has a grace period, only an update that the rule matches can have begun that.
  out.is_rotated_password = !IsIrreplaceable(known, /*has_passwords=*/false) &&
                            (rotates_passwords_ || (known.grace && out_.matched));
  out.is_taken_by_user = IsTakenByUser(task_, known.ref, live, {});
  out.is_edited_in_grace = known.grace && IsAppliedByOthers(live);
  out.has_users_content = HasOwnContent(known.ref, live, known.synced);
  // If the trigger was restored with its CRD, the rule has written its new UID into the object
  // since.
  out.lost_trigger_definition =
      trigger_definition_ && trigger_definition_->WasDeletedSince(std::max(
                                 LastWriteOf(live).of_controllers, CreationOf(live).seconds));
  // A failed write may be a replacement if names are random, or if the rule has one old object and
  // one new one. Access ends all the same.
  out.may_lack_replacement = HasSkippedWrites() && !GrantsAccess(known.ref, live) &&
                             (draws_values_ || (wanted_.size() == 1 && downstreams().size() == 1));
  out.was_kept = known.is_kept;
  out.draws_random_values = draws_values_;
  const bool is_proved = IsDroppedByRequest(known);
  // A job of the rule's earlier version may have written the object after an edit. That doubt does
  // not delay the end of access.
  const bool may_predate_rule = task_.rule_version > CreationOf(live).version ||
                                (rule_.policy->generation > 1 && !out.grants_access);
  out.has_newer_rule = !is_proved && !known.is_confirmed && may_predate_rule;
  out.has_edited_rule = !is_proved && known.is_confirmed && !rule_.WorksAs(known.confirmed_digest);
  out.has_same_conditions = known.is_confirmed &&
                            known.confirmed_incarnation == task_.migration.incarnation &&
                            known.confirmed_conditions == rule_.conditions_digest;
  out.has_newer_trigger = !known.is_confirmed && !IsWrittenByOthers(live) &&
                          CreationOf(stored_trigger_).version > CreationOf(live).version;
  out.is_ahead_of_watch = is_ahead_of_watch_;
  out.names_controllers = LastWriteOf(live).by_controllers;
  out.rule_can_generate_kind = task_.IsEvidence(known);
  out.was_listed_as_copy = known.left_because == Reason::kIsCopy;
  out.has_grace_period = task_.has_grace_period;
  out.is_from_prediction = task_.migration.holds_due_deletions && !known.is_confirmed;
  return out;
}

base::Result<void> GenerateRun::GatherByReading(const Downstream& known, const Value& live,
                                                UnwantedObject& object) {
  Situation& situation = object.situation;
  PC_ASSIGN(const bool is_steady,
            object.is_rbac ? HasSteadyNames(*known.ref.resource) : base::Result<bool>(false));
  if (is_steady) situation = WithoutRandomValues(situation);
  PC_ASSIGN(situation.source, SourceOfUnwanted(known.ref, live, situation.event));
  object.may_have_other_name = !is_steady && MayHaveOtherName(known);
  object.may_be_current =
      known.is_kept && keeps_values_ && !skipped_.empty() && object.may_have_other_name;
  if (object.may_be_current) return {};
  prediction_.DescribeUnwanted(object.others, situation);
  situation.owner = OwnershipOfUnwanted(known, live);
  situation.history = HistoryOfUnwanted(task_, known, IsDroppedByRequest(known));
  situation.saw_trigger_change = situation.saw_trigger_change || IsDroppedByRequest(known);
  situation.is_unknown_to_kyverno = IsUnknownToKyverno(live) && !Has(kDeletedUnderKyverno);
  if (known.saw_source && situation.source == Source::kMissing) {
    PC_ASSIGN(const bool may_be_missed, MayMissObject(known.ref, live));
    situation.saw_source = !may_be_missed;
  }
  const bool is_own_namespace = request_.ns == request_.name && request_.kind.kind == "Namespace";
  object.has_newer_namespace =
      !is_own_namespace && evaluator_.namespace_version() > CreationOf(live).version;
  return {};
}

// A run that keeps its random values skips some creations. Each skipped object may be one of the
// newest existing objects under another random name.
bool GenerateRun::MayHaveOtherName(const Downstream& known) const {
  if (!rule_.is_volatile || !out_.matched) return false;
  if (!rule_.is_cel() || !IsIrreplaceableNow(known, rule_.is_random)) return true;
  const std::string resource = known.ref.resource->name();
  const auto newer = std::ranges::count_if(downstreams(), [&](const Downstream& other) {
    return other.created > known.created && other.ref.resource->name() == resource &&
           !wanted_.contains(other.ref.Key());
  });
  return std::cmp_less(newer, skipped_.count(resource));
}

// The edit is recorded now, because the rule may generate the object again after the prediction of
// Kyverno has ended.
void GenerateRun::NoteIfEdited(const Downstream& known, const Value& live) {
  if (prediction_.KeepsEditOfUnwanted(rule_, known, live) &&
      !task_.state.marks.held_updates.contains(known.uid))
    out_.held_updates[known.uid] = {.is_edit = true};
}

base::Result<Wait> GenerateRun::CarryOut(const Treatment& treatment, const Downstream& known,
                                         const Value& live) {
  using enum Treatment::Step;
  const Reason reason = treatment.decision.reason;
  const bool is_gone = out_.takes_trigger_for_deleted();
  // A clone comes back with its source.
  if (reason == Reason::kSourceMissing && task_.IsEvidence(known) && !is_gone)
    out_.must_recreate = true;
  if (treatment.listed_because) NoteListed(known, *treatment.listed_because);
  if (treatment.is_offered) out_.dropped.insert(known.uid);
  if (treatment.check) out_.waiting_deletions[known.uid] = *treatment.check;
  if (treatment.wait != Wait::kNone) return treatment.wait;
  if (IsAnyOf(treatment.step, kHandOver, kDelete)) return Remove(treatment, known, live);

  if (IsAnyOf(treatment.step, kSuspendGracePeriod, kKeep, kHold, kDeleteAfterGrace))
    NoteIfEdited(known, live);
  if (IsAnyOf(treatment.step, kSpare, kSuspendGracePeriod, kKeep)) is_kept_for_user_ = true;
  if (treatment.step == kLeaveToUser) LeaveToUser(live);
  if (treatment.step == kSuspendGracePeriod && !is_gone)
    out_.obsolete.emplace(known.uid, known.grace->reason);
  if (treatment.step == kAwaitReplacement) awaits_replacement_ = true;
  if (treatment.step == kKeepAsCurrent) out_.objects.push_back(known);
  if (treatment.step == kKeep) out_.kept.insert(known.uid);
  if (treatment.step == kHold) out_.held.push_back({known, treatment.decision});
  if (treatment.step == kDeleteAfterGrace) out_.obsolete.emplace(known.uid, reason);
  return Wait::kNone;
}

void GenerateRun::NoteListed(const Downstream& known, Reason reason) {
  out_.left_behind[known.uid] = reason;
  if (reason == Reason::kIsCopy && known.left_because != reason && writer_.log != nullptr)
    writer_.log->Write(telemetry::Level::kWarning, kCopyMessage,
                       {{"object", known.ref.Describe()}, {"policy", rule_.policy->Describe()}});
}

base::Result<Wait> GenerateRun::Remove(const Treatment& treatment, const Downstream& known,
                                       const Value& live) {
  const Reason reason = treatment.decision.reason;
  if (out_.must_recreate && LacksMarks(task_.state.marks.must_recreate)) return Wait::kJournal;
  PC_TRY(CheckPolicyIsCurrent());
  if (reason == Reason::kTriggerUnmatched) PC_TRY(CheckTriggerIsCurrent());
  // A source can also return while the run deletes the other clones.
  if (known.grace && WasClone(known)) {
    PC_ASSIGN(const bool has_returned, HasSourceReturned(writer_.client, lookups_, known.ref));
    if (has_returned) return Transient("the source of " + known.ref.Describe() + " has returned");
  }
  if (treatment.step == Treatment::Step::kDelete) {
    PC_TRY(DeleteDownstream(writer_, known.ref, live, reason));
  } else {
    const Heir heir = *task_.FactsOf(known).heir;
    if (heir.lacks_hold) out_.passing_holds[known.uid] = heir.uid;
    if (heir.lacks_hold && LacksMarks(/*are_known=*/false)) return Wait::kJournal;
    PC_TRY(writer_.Update(known.ref, live,
                          ForAnotherTrigger(known.ref, HandedOver(live, heir, arena_)),
                          {.reason = "it passes to another trigger that generates it"}, arena_));
    out_.handed_over[known.uid] = heir.uid;
  }
  out_.has_written = true;
  return Wait::kNone;
}

}  // namespace portcullis::background

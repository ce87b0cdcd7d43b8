// The part of GenerateRun for *unwanted* objects, which the rule no longer generates, such as the
// Secret of a deleted Namespace. Each is deleted, passed to another trigger (its *heir*), kept, or
// *held*: left to the user, because Kyverno would not delete it.

#include <algorithm>
#include <string_view>
#include <utility>

#include "background/triggers/model/irreplaceable.h"
#include "background/triggers/model/sync_history.h"
#include "background/triggers/run/clone_sources.h"
#include "background/triggers/run/generate_run.h"

namespace portcullis::background {

using match::Operation;

base::Result<void> GenerateRun::OnTriggerDeleted(const ObjectRef& trigger, const Value& stored) {
  if (!rule_.synchronizes || rule_.MatchesEvents() || downstreams().empty()) return {};
  // Wait for the watch, which is about to report the deleted trigger's last state.
  if (prediction_.NeedsEvidence() && stored.is_null() && task_.watched_version) return {};
  out_.takes_trigger_for_deleted = true;
  needs_pairing_ = stored.is_null();
  Situation situation = Described();
  situation.event = Situation::Event::kGone;
  situation.result = Result::kNoMatch;
  situation.matches_every_request = rule_.with_trigger == Deletes::kAlways;
  if (prediction_.NeedsEvidence()) {
    PC_ASSIGN(situation.saw_trigger_change, SawDeletion(trigger, stored, owner_.trigger_uid));
  }
  PC_TRY(ReadTriggerDefinition(*trigger.resource));
  PC_TRY(SettleUnwanted(situation));
  // Store the held deletions of a trigger that is gone, because no later run could find them again
  // if the rule is removed or stops synchronizing.
  for (const Hold& hold : out_.held) {
    if (stored.is_null()) out_.unknown_to_kyverno[hold.object.uid] = true;
  }
  out_.unpairs = out_.obsolete.empty() &&
                 (!situation.matches_every_request || !out_.held.empty() || is_kept_for_user_);
  out_.has_decided_all = true;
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

// The object's last write is compared with the CRD's creation. If the trigger was restored with its
// CRD, the rule has written the new UID into the object's labels since.
bool GenerateRun::OutlivesTriggerDefinition(const ObjectRef& ref, const Value& live) const {
  return trigger_definition_ && !IsRbac(*ref.resource) &&
         trigger_definition_->WasDeletedSince(
             std::max(LastWriteOf(live).of_controllers, CreationOf(live).seconds));
}

Situation::Result GenerateRun::ResultOfRun(bool has_evaluation_failed) const {
  if (is_excepted_ || is_exempt_ || HasBorrowedRequest()) return Result::kUnknown;
  if (has_evaluation_failed && lookups_.misses_object) return Result::kMissesObject;
  // Nothing counts as obsolete after an error, or after a recorded request that does not match, is
  // a DELETE or is for a subresource. Such a request is only one among many, and only the trigger
  // as it is in the cluster can tell.
  if (out_.error || (!out_.matched && !task_.request.empty()) ||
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
  if (known.is_source) return Ownership::kSource;
  if (MetadataField(live, "uid") != known.uid || OwnerOf(live) != owner_)
    return Ownership::kForeign;
  if (!known.is_confirmed && !CountsAsOriginal(*known.ref.resource, live)) return Ownership::kCopy;
  if (needs_pairing_ && !known.is_paired) return Ownership::kUnpaired;
  return known.heir ? Ownership::kShared : Ownership::kOwn;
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

base::Result<void> GenerateRun::SettleUnwanted(const Situation& of_run) {
  if (of_run.result == Result::kUnknown) return {};  // Decide would leave them all
  base::Result<void> result;
  std::size_t errors = 0;
  for (const Downstream& known : downstreams()) {
    if (wanted_.contains(known.ref.Key())) continue;
    const base::Result<void> settled = SettleObject(of_run, known);
    if (settled.ok()) continue;
    ++errors;
    if (result.ok() || IsTransient(settled.error())) result = settled.error();
  }
  out_.only_deletions_wait = errors != 0 && errors == out_.waiting_deletions.size() &&
                             !(out_.error && IsTransient(*out_.error));
  return result;
}

// A failed write may be a replacement if names are random, or if the rule has one old object and
// one new one.
bool GenerateRun::MayBeReplacedByRefused() const {
  return !refusals_.empty() &&
         (draws_values_ || (wanted_.size() == 1 && downstreams().size() == 1));
}

base::Result<void> GenerateRun::SettleObject(Situation of_run, const Downstream& known) {
  PC_ASSIGN(const Value live, writer_.client.Get(known.ref.Path(), arena_));
  if (MetadataField(live, "uid") != known.uid || OwnerOf(live).rule.empty())
    out_.vanished.insert(known.uid);
  if (live.is_null() || LeaveToUser(known.ref, live)) return {};
  if (OutlivesTriggerDefinition(known.ref, live)) {
    is_kept_for_user_ = true;
    return {};
  }
  if (known.grace && IsAppliedByOthers(live)) {
    // A user has edited the object, so its grace period never ends, and it outlives its trigger.
    NoteIfEdited(known, live);
    is_kept_for_user_ = true;
    if (of_run.event != Situation::Event::kGone)
      out_.obsolete.emplace_back(known, known.grace->reason);
    return {};
  }
  if (MayBeReplacedByRefused() && !GrantsAccess(known.ref, live)) {
    awaits_replacement_ = true;
    return {};
  }
  PC_ASSIGN(const bool is_steady, IsRbac(*known.ref.resource) ? HasSteadyNames(*known.ref.resource)
                                                              : base::Result<bool>(false));
  if (is_steady) of_run = WithoutRandomValues(of_run);
  Situation situation = of_run;
  prediction_.DescribeUnwanted(known, situation);
  situation.owner = OwnershipOfUnwanted(known, live);
  PC_ASSIGN(situation.source, SourceOfUnwanted(known.ref, live, of_run.event));
  const bool is_dropped = update_.Drops(known.ref) && !may_miss_trigger_;
  // The trigger matches again, and this may be its current object under a random name.
  if (known.is_kept && keeps_values_ && !skipped_.empty() && MayHaveOtherName(known)) {
    out_.objects.push_back(known);
    return {};
  }
  // An irreplaceable object needs no grace period. Once it is kept, the reason for its deletion is
  // not checked again.
  const bool must_keep = MustKeep(known, live);
  const bool is_judged = known.is_kept && (must_keep || out_.takes_trigger_for_deleted);
  situation.history = is_judged ? History::kGraceOver : HistoryOfUnwanted(task_, known, is_dropped);
  situation.saw_trigger_change = of_run.saw_trigger_change || is_dropped;
  situation.is_unknown_to_kyverno = IsUnknownToKyverno(live) && !Has(kDeletedUnderKyverno);
  if (known.saw_source && situation.source == Source::kMissing) {
    PC_ASSIGN(const bool may_be_missed, MayMissObject(known.ref, live));
    situation.saw_source = !may_be_missed;
  }
  // If the rule is newer than the object, an edit of the rule may be why it is unwanted, and the
  // last leader may already have begun a grace period for that.
  const bool has_newer_rule =
      !known.is_confirmed && !is_dropped && task_.rule_version > CreationOf(live).version;
  if (of_run.event != Situation::Event::kGone && (has_newer_rule || HasNewerNamespace(live))) {
    if (of_run.result == Result::kNoMatch) situation.result = Result::kNoMatchByNamespace;
    if (of_run.result == Result::kNoMatchByTime) situation.result = Result::kNoMatchByLookup;
  }
  const bool is_revoked_by_trigger = IsRevokedByTrigger(situation, known);
  if (is_revoked_by_trigger) situation.rule_change = Situation::RuleChange::kNone;
  Decision decision = Decide(situation);
  if (decision.action == Action::kDeleteAfterGrace &&
      IsRevokedWithoutEvent(situation, known, live)) {
    situation.event = Situation::Event::kChanged;
    decision = Decide(situation);
  }
  // If an earlier version of the rule has generated the object, the deletion is treated as the
  // result of that edit. An update of the trigger can run before the pass that follows the edit.
  const bool is_of_earlier_version = has_newer_rule || (known.is_confirmed && !is_dropped &&
                                                        !rule_.WorksAs(known.confirmed_digest));
  if (is_of_earlier_version && !is_revoked_by_trigger &&
      decision == Decision{Action::kDelete, Reason::kTriggerUnmatched}) {
    situation.rule_change = Situation::RuleChange::kEdited;
    decision = Decide(situation);
  }
  if (task_.migration.holds_due_deletions && !known.is_confirmed &&
      IsAnyOf(decision.action, Action::kDelete, Action::kDeleteAfterGrace)) {
    situation.history = History::kDeletionHeld;
    decision = Decide(situation);
  }
  if (decision.action == Action::kDeleteAfterGrace && (must_keep || !task_.has_grace_period)) {
    situation.history = History::kGraceOver;
    decision = Decide(situation);
  }
  out_.must_recreate =
      out_.must_recreate || (decision.reason == Reason::kSourceMissing && task_.IsEvidence(known) &&
                             of_run.event != Situation::Event::kGone);
  const bool may_have_other_name = !is_steady && MayHaveOtherName(known);
  if (decision.reason == Reason::kIsCopy) {
    NoteApparentCopy(situation, known, live, may_have_other_name);
    return {};
  }
  const bool is_certain = situation.result == Result::kOthers ||
                          situation.rule_change == Situation::RuleChange::kEdited;
  if (decision.reason == Reason::kKeptByRule && situation.IsCel() && situation.Matches() &&
      is_certain)
    out_.dropped.insert(known.uid);
  NoteIfLeft(situation, decision, known, may_have_other_name);
  return CarryOut(decision, known, live);
}

bool GenerateRun::MustKeep(Downstream known, const Value& live) const {
  known.is_clone = known.is_clone || !GenerateLabel(live, "source-uid").empty();
  if (out_.takes_trigger_for_deleted)
    return known.is_awaited && IsIrreplaceable(known, rule_.is_random);
  // A password is not kept if an update of the trigger that the rule matches replaces it. If it has
  // a grace period, only such an update can have begun that.
  const bool is_rotated = rotates_passwords_ || (known.grace && out_.matched);
  return IsIrreplaceable(known, rule_.is_random && !is_rotated);
}

// A run that keeps its random values skips some creations. Each skipped object may be one of the
// newest existing objects under another random name.
bool GenerateRun::MayHaveOtherName(const Downstream& known) const {
  if (!rule_.is_volatile || !out_.matched) return false;
  if (!rule_.is_cel() || !IsIrreplaceable(known, rule_.is_random)) return true;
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

void GenerateRun::NoteIfLeft(const Situation& situation, const Decision& decision,
                             const Downstream& known, bool may_have_other_name) {
  // Two cases are not listed: a random name differs in each run, and a condition such as "if it
  // does not exist yet" is meant to turn false.
  if (decision.action != Action::kLeave || may_have_other_name ||
      situation.result == Result::kNoMatchByOwnOutput)
    return;
  if (decision.reason == Reason::kKeptByRule)
    out_.left_behind[known.uid] = Reason::kNoLongerGenerated;
  if (IsAnyOf(decision.reason, Reason::kOtherName, Reason::kOtherSource))
    out_.left_behind[known.uid] = decision.reason;
}

void GenerateRun::NoteApparentCopy(Situation situation, const Downstream& known, const Value& live,
                                   bool may_have_other_name) {
  // An object is ignored if only its labels link it to the rule, and the rule cannot generate its
  // kind. Kubernetes, for example, copies the labels of a Service to its Endpoints.
  const bool names_controllers = LastWriteOf(live).by_controllers;
  if (!names_controllers && !task_.IsEvidence(known)) return;
  situation.owner = Ownership::kOwn;
  const Decision of_original = Decide(situation);
  // An object that is already listed as a copy stays listed, because a resync cannot always repeat
  // the decision that an update of the trigger has led to.
  const bool was_listed = known.left_because == Reason::kIsCopy;
  if (of_original.action == Action::kLeave &&
      !(was_listed && of_original.reason == Reason::kKeptByRule)) {
    // The object may be an original, so it is listed wherever an original would be.
    if (names_controllers) NoteIfLeft(situation, of_original, known, may_have_other_name);
    return;
  }
  out_.left_behind[known.uid] = Reason::kIsCopy;
  if (!was_listed && writer_.log != nullptr)
    writer_.log->Write(telemetry::Level::kWarning, kCopyMessage,
                       {{"object", known.ref.Describe()}, {"policy", rule_.policy->Describe()}});
}

bool GenerateRun::IsRevokedByTrigger(const Situation& situation, const Downstream& known) const {
  return IsRbac(*known.ref.resource) && situation.IsByTrigger() &&
         situation.result == Result::kNoMatch && known.is_confirmed &&
         known.confirmed_incarnation == task_.migration.incarnation &&
         known.confirmed_conditions == rule_.conditions_digest;
}

// An update that only removes fields, such as a label, leaves no time in managedFields. So a new
// leader gets no event for it, and would wait for a grace period as after an edit of the rule.
bool GenerateRun::IsRevokedWithoutEvent(const Situation& situation, const Downstream& known,
                                        const Value& live) const {
  // With kNoMatch, the rule has read nothing but the trigger, and is older than the object.
  return IsRbac(*known.ref.resource) && !known.is_confirmed &&
         situation.event == Situation::Event::kNone && situation.result == Result::kNoMatch &&
         !IsWrittenByOthers(live) && CreationOf(stored_trigger_).version > CreationOf(live).version;
}

bool GenerateRun::HasNewerNamespace(const Value& downstream) const {
  const bool is_trigger = request_.ns == request_.name && request_.kind.kind == "Namespace";
  return !is_trigger && evaluator_.namespace_version() > CreationOf(downstream).version;
}

base::Result<void> GenerateRun::CarryOut(const Decision& decision, const Downstream& known,
                                         const Value& live) {
  // Wait for the watch. A hold or a grace period that began now would outlast the change of the
  // trigger that has caused it.
  if (is_ahead_of_watch_ &&
      (decision.action == Action::kHoldDeletion || decision.action == Action::kDeleteAfterGrace))
    return Transient("the watch has not reported the last change of the trigger");
  if (IsAnyOf(decision.action, Action::kHoldDeletion, Action::kDeleteAfterGrace))
    NoteIfEdited(known, live);
  if (decision.action == Action::kHoldDeletion) out_.held.push_back({known, decision});
  if (decision.action == Action::kDeleteAfterGrace)
    out_.obsolete.emplace_back(known, decision.reason);
  if (decision.action != Action::kDelete && decision.action != Action::kHandOver) return {};
  // The kind of rule is checked as well as `was_clone`, because an applied manifest can remove the
  // label that marks a clone.
  const bool is_clone =
      known.was_clone || (rule_.has_sources && !rule_.is_cel() && !rule_.has_loops);
  if (decision.action == Action::kDelete && !is_clone &&
      HasOwnContent(known.ref, live, known.synced)) {
    out_.applied.insert(known.uid);
    is_kept_for_user_ = true;
    return {};
  }
  const bool is_kept = decision.action == Action::kDelete && MustKeep(known, live);
  // Access must end promptly, so its deletion waits only for the rule's queued jobs.
  const bool goes_with_trigger = out_.takes_trigger_for_deleted &&
                                 decision.action == Action::kDelete && !is_clone &&
                                 !GrantsAccess(known.ref, live);
  const HeirCheck needs = goes_with_trigger ? known.check_after_trigger : HeirCheck::kJobs;
  // The deletion waits until older triggers have been checked, with two exceptions. Without its
  // source, no trigger generates a clone. And a kept object can find its new trigger in a later
  // run, whose retry draws no random names.
  if (known.may_have_unknown_heir && decision.action == Action::kDelete &&
      decision.reason != Reason::kSourceMissing && !(is_kept && draws_values_)) {
    out_.awaits_heirs = true;
    if (goes_with_trigger && !is_kept) out_.waiting_deletions[known.uid] = needs;
    if (known.is_revocable) out_.revocation_awaits_heirs = true;
    return Transient("older triggers may need " + known.ref.Describe());
  }
  if (is_kept) {
    NoteIfEdited(known, live);
    is_kept_for_user_ = true;
    out_.kept.insert(known.uid);
    out_.left_behind[known.uid] = decision.reason;
    if (decision.reason != Reason::kSourceMissing) out_.dropped.insert(known.uid);
    return {};
  }
  if (known.ended_check < needs) {
    out_.waiting_deletions[known.uid] = needs;
    if (needs == HeirCheck::kOtherRules) out_.dropped.insert(known.uid);
    return Transient("other triggers may need " + known.ref.Describe());
  }
  if (out_.must_recreate) PC_TRY(AwaitMarks(task_.state.marks.must_recreate));
  PC_TRY(CheckPolicyIsCurrent());
  if (decision.reason == Reason::kTriggerUnmatched) PC_TRY(CheckTriggerIsCurrent());
  // A source can also return while the run deletes the other clones.
  if (known.grace && is_clone) {
    PC_ASSIGN(const bool has_returned, HasSourceReturned(writer_.client, lookups_, known.ref));
    if (has_returned) return Transient("the source of " + known.ref.Describe() + " has returned");
  }
  if (decision.action == Action::kDelete) {
    PC_TRY(DeleteDownstream(writer_, known.ref, live, decision.reason));
  } else {
    if (known.heir->lacks_hold) {
      out_.passing_holds[known.uid] = known.heir->uid;
      PC_TRY(AwaitMarks(/*are_known=*/false));
    }
    PC_TRY(writer_.Update(known.ref, live,
                          ForAnotherTrigger(known.ref, HandedOver(live, *known.heir, arena_)),
                          {.reason = "it passes to another trigger that generates it"}, arena_));
  }
  out_.has_written = true;
  return {};
}

}  // namespace portcullis::background

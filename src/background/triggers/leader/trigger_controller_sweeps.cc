// The *sweeps* of TriggerController. A sweep is a pass over all triggers of a rule, such as all
// Namespaces, that queues those which may need the rule. It happens when the rule is new to this
// leader or has been edited, at each resync, and when a user asks for a retry.

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

#include "background/triggers/leader/trigger_controller.h"

namespace portcullis::background {
namespace {

// An object's timestamps are set during admission, so they can be this many seconds older than the
// moment when the API server stores it.
constexpr std::int64_t kAdmissionSlack = 35;

// Returns those of the bits kCreated and kUpdated that the checkpoint lists as handled for a recent
// trigger.
unsigned HandledChanges(const Checkpoint& checkpoint, const std::string& path,
                        const Trigger& trigger) {
  const auto recent = checkpoint.recent.find(path);
  if (recent == checkpoint.recent.end() || !recent->second.contains(trigger.uid)) return 0;
  return recent->second.at(trigger.uid) == trigger.content ? kCreated | kUpdated
                                                           : unsigned{kCreated};
}

}  // namespace

void TriggerController::SweepNew() {
  // OfferObjects runs this many milliseconds after a sweep is queued, when a sweep of few triggers
  // has ended. After a longer sweep, Publish calls it.
  constexpr std::uint64_t kUntilSwept = 200;
  constexpr std::uint64_t kWhileCatchingUp = 100;
  removed_.MarkApplied(*store_);
  for (const auto& [id, state] : rules_) {
    if (state->digest != state->rule->digest ||
        (state->rule->synchronizes && !generated_.is_synced()))
      continue;
    ReplaceLostMarks(*state);
    if (state->swept.size() == state->resources.size()) continue;
    // Wait for the recorded requests. The last leader may have acted on a newer request than the
    // stored one, and a run with the stored one would undo that.
    if (DependsOnRequest(*state->rule) && (!inbox_ || inbox_->IsCatchingUp())) {
      sweep_.StartWithin(kWhileCatchingUp);
      continue;
    }
    NoteTarget(*state->rule);
    if (state->rule->synchronizes && state->change == RuleChange::kIntroduced &&
        state->followed.empty())
      MarkAppliedInAbsence(id);
    for (const auto& [path, resource] : state->resources) {
      if (!triggers_.IsSynced(path) || !state->swept.insert(path).second) continue;
      if (state->followed.empty()) {
        WarnOfUndoneEdits(*state);
        if (prediction().LosesAtStart(*state->rule)) generated_.MarkUnknownToKyverno(id);
      }
      FindLostTriggers(state);
      Sweep(state, path, /*is_resync=*/false);
      state->followed.insert(path);
      state->searched_objects.clear();
      state->offers.clear();
      for (const std::string& replaced : state->replaced_rules)
        OfferTriggersWithRequests(state, replaced);
      OfferInheritance(state);
      offer_.StartWithin(kUntilSwept);
    }
  }
}

// Runs synchronized rules for all triggers when their exceptions change. When an exception ends,
// that generates the missing objects. A new exception matters too: once a trigger is deleted, it is
// too late to ask whether an exception covered it.
void TriggerController::SweepAfterExceptions() {
  for (const auto& [id, state] : rules_) {
    const std::uint64_t digest = env_.view->catalog->ExceptionsDigest(*state->rule, NowSeconds());
    if (std::exchange(state->exceptions_digest, digest) == digest || !state->rule->synchronizes)
      continue;
    state->searched_objects.clear();
    for (const std::string& path : state->swept) Sweep(state, path, /*is_resync=*/true);
  }
}

// *Marks* are the stored facts about a trigger's objects, such as an update that waits for the
// user's approval. If the journal has lost the rule's marks, any of its objects may be out of date.
// This then marks its triggers as needing a comparison, except those whose objects this leader has
// seen the rule generate. A run that finds no difference removes the mark.
void TriggerController::ReplaceLostMarks(RuleState& state) {
  const std::string& id = state.id;
  RuleRecord& record = checkpoint_.rules[id];
  if (!record.lacks_marks) return;
  // A resource that could not be listed may have more of its objects.
  record.lacks_marks = state.rule->synchronizes && !generated_.IsCompleteFor(*state.rule);
  if (record.lacks_marks) state.is_compared = false;
  for (const std::string& uid : generated_.TriggersOf(id)) {
    if (!state.swept.empty() &&
        std::ranges::all_of(states_.Of({id, uid}).objects, &Downstream::is_confirmed))
      continue;
    SyncMarks marks = states_.Of({id, uid}).marks;
    marks.is_behind = marks.needs_comparison = true;
    store_->SetMarks({id, uid}, std::move(marks));
  }
}

// Marks the objects over which a user has applied a manifest. The rule may have been deleted and
// recreated while there was no leader, and a new trigger must not take over what was applied in
// that time.
void TriggerController::MarkAppliedInAbsence(const std::string& id) {
  generated_.ForEach(id, [this](const Owner& owner, const Downstream& object) {
    if (generated_.HasNewManifest(object)) store_->MarkApplied(owner, object.uid);
  });
}

void TriggerController::NoteTarget(const TriggerRule& rule) {
  RuleRecord& record = checkpoint_.rules[rule.id];
  const bool are_lost = prediction().LosesAtEdit(rule, record);
  record.target_digest = rule.target_digest;
  if (!are_lost) return;
  generated_.ForEach(rule.id, [this](const Owner& owner, const Downstream& object) {
    store_->MarkUnknownToKyverno(owner, object.uid);
  });
}

void TriggerController::WarnOfUndoneEdits(const RuleState& state) {
  const TriggerRule& rule = *state.rule;
  const auto has_doubts = [](const auto& item) {
    return !item.second.marks.unknown_to_kyverno.empty();
  };
  const std::string_view when = prediction().WhenEditsWereKept(
      rule, std::ranges::any_of(states_.OfRule(rule.id), has_doubts));
  if (when.empty()) return;
  env_.log.Write(state.is_compared ? telemetry::Level::kInfo : telemetry::Level::kWarning,
                 "edits of this rule's objects are undone, also where Kyverno and Portcullis 0.1 "
                 "kept them",
                 {{"policy", rule.policy->Describe()}, {"rule", rule.name}, {"keptWhen", when}});
}

void TriggerController::FindLostTriggers(const std::shared_ptr<RuleState>& state) {
  const auto has_answered = [&](const auto& item) {
    return state->swept.contains(item.first) || triggers_.CannotList(item.first);
  };
  if (!state->rule->synchronizes || state->rule->MatchesEvents() || state->swept.empty() ||
      !std::ranges::all_of(state->resources, has_answered))
    return;
  state->has_queued_lost_triggers = true;
  auto lost = std::make_shared<std::set<std::string>>();
  for (const std::string& uid : generated_.TriggersOf(state->id)) {
    if (uid.empty() || triggers_.Find(uid) != nullptr) continue;
    lost->insert(uid);
    queue_->Add(uid, {}, {state, kResync});
  }
  // Some lost triggers may be of a kind that cannot be listed. The queued work finds that out.
  state->lost_triggers =
      lost->empty() || state->swept.size() != state->resources.size() ? nullptr : lost;
}

void TriggerController::Sweep(const std::shared_ptr<RuleState>& state, const std::string& path,
                              bool is_resync) {
  const TriggerRule& rule = *state->rule;
  state->is_sweep_done = false;
  // The changes that the rule has not seen are those after the checkpoint, or after it was written.
  const Moment* mark = checkpoint_.HandledUpTo(*state->resources.at(path));
  const bool is_followed = state->followed.contains(path);
  const bool resumes = !is_followed && mark != nullptr && checkpoint_.rules[state->id].digest != 0;
  const Moment floor =
      std::max({is_followed ? state->written : state->since, Moment{checkpoint_.start, 0},
                Moment{resumes ? mark->seconds - kAdmissionSlack : 0, 0}});
  const RuleChange change = is_resync ? RuleChange::kNone : state->change;
  const bool on_existing = rule.on_existing && !rule.synchronizes &&
                           (is_resync ? !rule.generates : change != RuleChange::kNone);
  const std::set<std::string> with_old_clones = TriggersWithOldClones(rule);
  triggers_.ForEach(path, [&](const ObjectRef& ref, const Trigger& trigger) {
    if (!IsInScope(rule, ref)) return;
    TriggerQueue::Item item{state};
    // A change from before this leader began must not end a hold (a wait for the user's approval),
    // because the last leader may have handled that change before it held the object.
    const TriggerState& known = states_.Of({state->id, trigger.uid});
    const bool may_end_hold = resumes && known.marks.is_behind;
    if (!is_resync && !may_end_hold && (!resumes || trigger.created.version > mark->version))
      item.causes = ChangesSince(trigger, rule, floor);
    if (resumes && !rule.synchronizes) item.causes &= ~HandledChanges(checkpoint_, path, trigger);
    if (item.causes != 0)
      item.event = {std::max(floor.seconds, trigger.created.seconds), trigger.created.version};
    if (on_existing) item.causes |= kExisting;
    if (rule.synchronizes) {
      const bool has_applied = known.has_applied();
      // An earlier leader has begun to handle the creation, but has not noted that it finished.
      if (has_applied && (item.causes & kCreated) != 0)
        item.causes = (item.causes & ~kCreated) | kUnfinished;
      // The sweep also queues a trigger with a running job, which may use the earlier version of
      // the rule.
      if (has_applied || queue_->IsRunning(trigger.uid) || state->lost_triggers != nullptr ||
          with_old_clones.contains(trigger.uid) || StandingCauses(trigger, rule, state->since) != 0)
        item.causes |= change == RuleChange::kEdited ? state->cause_of_edit : kResync;
      if (item.causes != 0 && change == RuleChange::kIntroduced) item.causes |= kIntroduced;
    }
    item.is_sweep = !is_resync;
    if (item.causes != 0) queue_->Add(trigger.uid, ref, std::move(item));
  });
}

void TriggerController::NoteRecentTriggers(std::set<std::string> paths) {
  // The limit is for all resources together. Triggers beyond it may run twice.
  constexpr std::size_t kMaxRecent = 1000;
  std::set<std::string> needed;
  for (const auto& [id, state] : rules_) {
    // Only rules without `synchronize` use the list, so no other rule need have begun.
    if (state->rule->synchronizes) continue;
    if (state->rule->follows_watch()) needed.insert(state->followed.begin(), state->followed.end());
    for (const auto& [path, resource] : state->resources) {
      if (!state->followed.contains(path)) paths.erase(path);
    }
  }
  std::map<std::string, unsigned> unfinished;  // causes, by ObjectRef::Key
  queue_->ForEach([&](const ObjectRef& ref, const TriggerQueue::Item& item) {
    if (item.event != Moment() && item.rule->rule != nullptr && !item.rule->rule->synchronizes &&
        (item.is_kept == nullptr || !*item.is_kept))
      unfinished[ref.Key()] |= item.causes;
  });
  for (const std::string& path : paths) {
    checkpoint_.recent.erase(path);
    if (!needed.contains(path)) continue;
    const std::int64_t since = checkpoint_.handled.at(path).seconds - kAdmissionSlack;
    std::size_t room = kMaxRecent / needed.size();
    triggers_.ForEach(path, [&](const ObjectRef& ref, const Trigger& trigger) {
      if (room == 0 || std::max(trigger.created.seconds, trigger.written.by_anyone) < since) return;
      const auto work = unfinished.find(ref.Key());
      const unsigned causes = work == unfinished.end() ? 0 : work->second;
      if ((causes & kCreated) != 0) return;
      checkpoint_.recent[path][trigger.uid] = (causes & kUpdated) != 0 ? 0 : trigger.content;
      --room;
    });
  }
}

bool TriggerController::WouldMissDeletions() const {
  constexpr std::uint64_t kLongestStartMilliseconds = 30'000;
  if (!prediction().NeedsEvidence() || uv_now(env_.loop()) - began_ > kLongestStartMilliseconds)
    return false;
  return !queue_ || std::ranges::any_of(rules_, [](const auto& item) {
    return item.second->rule->synchronizes &&
           item.second->followed.size() != item.second->resources.size();
  });
}

void TriggerController::NoteEndOfPrediction() {
  // A rule whose removal has ended has no deletion to hold, also if it returns later.
  for (auto& [id, record] : checkpoint_.rules) {
    if (record.has_ended && prediction().HasJustEnded(record)) record.was_predicted = false;
  }
  if (std::ranges::none_of(rules_,
                           [](const auto& item) { return item.second->holds_due_deletions; }))
    return;
  std::set<const ActiveRule*> unfinished;
  queue_->ForEach([&](const ObjectRef&, const TriggerQueue::Item& item) {
    if (item.failures.attempts == 0 || item.failures.outages != 0)
      unfinished.insert(item.rule.get());
  });
  for (const auto& [id, state] : rules_) {
    if (!state->holds_due_deletions || state->digest == 0 ||
        state->swept.size() != state->resources.size() ||
        (state->rule->synchronizes && !generated_.IsCompleteFor(*state->rule)) ||
        unfinished.contains(state.get()) || store_->HasUnsavedMarks(id))
      continue;
    state->holds_due_deletions = checkpoint_.rules[id].was_predicted = false;
    save_.StartWithin(0);
  }
}

void TriggerController::RetryFailed() {
  if (!queue_) return;
  queue_->RetryFailed();
  removed_.RetryFailed();
  // An object that is held may have been released.
  for (const Owner& owner : held_.owners()) {
    const auto state = rules_.find(owner.rule);
    if (state != rules_.end() && triggers_.Find(owner.trigger_uid) != nullptr)
      queue_->Add(owner.trigger_uid, {},
                  {state->second,
                   state->second->rule->synchronizes ? unsigned{kResync} : kResync | kExisting});
  }
  // A new leader knows which targets are held, but not for which triggers.
  for (const auto& [id, record] : checkpoint_.rules) {
    if (!rules_.contains(id) || (record.held_targets.empty() && record.holds_targets_until == 0))
      continue;
    for (const std::string& path : rules_.at(id)->swept)
      Sweep(rules_.at(id), path, /*is_resync=*/true);
  }
  if (update_requests_) update_requests_->Reconsider();
}

void TriggerController::Resync() {
  if (has_searched_) generated_.Search();
  if (queued() == 0) held_.OnResync();
  for (const auto& [id, state] : rules_) {
    // A rule that computes its targets is not rerun, because old triggers would undo what the
    // newest has done to their common target.
    if (state->rule->has_target_expression) continue;
    FindLostTriggers(state);
    for (const std::string& path : state->swept) Sweep(state, path, /*is_resync=*/true);
  }
}

}  // namespace portcullis::background

#include "background/triggers/leader/trigger_controller.h"

#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

#include "background/triggers/journal/stored_state.h"
#include "background/triggers/run/object_advice.h"
#include "background/triggers/run/rule_life.h"
#include "json/json.h"

namespace portcullis::background {
namespace {

// These three periods are in milliseconds.
constexpr std::uint64_t kSavePeriodMilliseconds = 15'000;
constexpr std::uint64_t kPublishPeriodMilliseconds = 2000;
constexpr std::uint64_t kTidyPeriodMilliseconds = 60'000;

// Returns the value for RuleRecord::is_recorded: true if the rule depends on admission requests
// that the webhook records, because a watch does not show enough.
bool IsRecorded(const TriggerRule& rule, const RuleRecord& record) {
  if (rule.synchronizes) return record.deletes && DependsOnRequest(rule);
  return rule.on_requests && !rule.follows_watch();
}

// Returns true if the rule can learn which triggers it has run for only from recorded admission
// requests. A synchronized rule can also tell from the labels of its generated objects.
bool KnowsTriggersOnlyAsRequests(const RuleRecord& record) {
  return record.is_recorded && !record.deletes;
}

}  // namespace

TriggerController::TriggerController(Environment& env, ReportQueue& reports)
    : env_(env),
      reports_(reports),
      journal_(env),
      began_(uv_now(env.loop())),
      triggers_(env, std::bind_front(&TriggerController::OnTrigger, this), [this] { SweepNew(); }),
      generated_(env, states_, checkpoint_.rules,
                 {std::bind_front(&TriggerController::OnGenerated, this),
                  std::bind_front(&TriggerController::OnMoved, this), [this] { SweepNew(); },
                  [this](const Owner& owner) { return queue_->IsRunning(owner.trigger_uid); },
                  [this](const Owner& owner) {
                    const auto state = rules_.find(owner.rule);
                    return triggers_.Find(owner.trigger_uid) == nullptr &&
                           (state == rules_.end() || state->second->IsSwept());
                  }}),
      removed_(env, checkpoint_.rules, generated_, held_, states_,
               {std::bind_front(&TriggerController::ObstaclesToDeletion, this),
                [this] {
                  save_.StartWithin(0);
                  for (const auto& [id, state] : rules_) OfferInheritance(state);
                  offer_.StartWithin(0);
                },
                [this] { OfferToTenants(); }}),
      grace_periods_(env, states_,
                     {[this](const Owner& owner) { OnGenerated(owner, kResync, nullptr); },
                      std::bind_front(&TriggerController::ObstacleToDeletion, this)}),
      load_(env.loop(), [this] { Load(); }),
      save_(env.loop(), [this] { Save(); }),
      publish_(env.loop(), [this] { Publish(); }),
      tidy_(env.loop(), [this] { Tidy(); }),
      jobs_(env),
      lifecycle_(
          env.loop(), 4, [] { return true; },
          std::bind_front(&TriggerController::ReconcileRule, this)) {
  Load();
}

void TriggerController::Load() {
  const auto read = [](Environment& env) { return ReadState(env.client, env); };
  jobs_.Run(read, [this](base::Result<StoredState> state) {
    env_.complaints.Tell("read the journal", state.ok() ? "" : state.error().message);
    if (!state.ok()) return load_.Start(1000);
    saved_ = checkpoint_ = state->checkpoint;
    NoteUpgrade(*env_.view, checkpoint_);
    if (checkpoint_.start == 0) {
      checkpoint_.start = env_.started;
      WarnOfNewJournal(env_);
    }
    store_.emplace(env_, states_, std::move(state->origins));
    for (auto& [id, record] : checkpoint_.rules) {
      store_->Load(id);
      if (prediction().HoldsObjectsOfMissing(record) && env_.view->catalog->FindRule(id) == nullptr)
        record.lacks_marks = true;
    }
    kept_.emplace(env_, std::bind_front(&TriggerController::OnKeptLoaded, this));
    publisher_.emplace(env_, std::move(state->backlog));
    const TriggerQueue::Parts parts{triggers_,
                                    generated_,
                                    reports_,
                                    states_,
                                    *store_,
                                    *kept_,
                                    grace_periods_,
                                    held_,
                                    removed_.confirmed(),
                                    removed_.reserved(),
                                    offered_,
                                    inbox_,
                                    std::bind_front(&TriggerController::SuccessorsOf, this),
                                    std::bind_front(&TriggerController::UndecidedSuccessor, this)};
    queue_.emplace(env_, parts);
    unattended_.emplace(env_, parts, *queue_);
    Update();
    Save();
    Tidy();
    publish_.Start(kPublishPeriodMilliseconds);
  });
}

void TriggerController::Update() {
  if (!queue_) return;
  removed_.MarkApplied(*store_);
  // Note how far each watch has come first. If a watch is now replaced by one of another API
  // version, the new one resumes from there.
  NoteProgress();
  const auto before = rules_;
  for (const auto& [id, state] : rules_) state->rule = nullptr;
  std::map<std::string, ResourcePtr> wanted;
  bool synchronizes = false;
  for (const TriggerRule& rule : env_.view->catalog->rules()) {
    if (!rule.IsEnabled(env_.enabled)) {
      checkpoint_.rules.erase(rule.id);
      continue;
    }
    std::shared_ptr<RuleState>& state = rules_[rule.id];
    if (state == nullptr || state->policy_uid != rule.policy->uid) {
      state = std::make_shared<RuleState>();
      state->incarnation = ++last_incarnation_;
      const auto old = checkpoint_.rules.find(rule.id);
      if (has_had_rules_ && old != checkpoint_.rules.end() &&
          (old->second.is_removed || old->second.policy_uid != rule.policy->uid))
        state->predecessor = old->second;
      state->holds_due_deletions = !has_had_rules_ && old != checkpoint_.rules.end() &&
                                   prediction().HasJustEnded(old->second);
    }
    removed_.OnLoaded(rule.id);
    store_->Load(rule.id);
    state->id = rule.id;
    state->policy_uid = rule.policy->uid;
    state->rule = &rule;
    state->upgraded_at = checkpoint_.upgraded_at.value_or(0);
    state->resources.clear();
    if (rule.follows_watch() || rule.on_existing || rule.synchronizes) {
      for (const ResourcePtr& resource : env_.client.resources()->Matching(rule.resources))
        wanted[resource->Path()] = state->resources[resource->Path()] = resource;
    }
    for (std::set<std::string>* paths : {&state->swept, &state->followed})
      std::erase_if(*paths,
                    [&](const std::string& path) { return !state->resources.contains(path); });
    NoteRecording(*state);
    if (state->digest == 0) state->since.seconds = std::numeric_limits<std::int64_t>::max();
    if (state->digest != rule.digest) lifecycle_.Hurry(rule.id);
    synchronizes = synchronizes || rule.synchronizes;
  }
  for (const auto& [id, state] : before) {
    if (state->rule != nullptr) continue;
    removed_.OnSuccessorGone(id);
    grace_periods_.OnSuccessorGone(id);
  }
  has_had_rules_ = true;
  if (std::erase_if(rules_, [](const auto& item) { return item.second->rule == nullptr; }) != 0)
    queue_->OnRuleChanged({});
  grace_periods_.Retain([this](const Owner& owner) {
    return rules_.contains(owner.rule) && rules_.at(owner.rule)->rule->synchronizes;
  });
  // The checkpoint keeps resources that are not watched: discovery lacks CRDs while an API server
  // starts.
  for (const auto& [id, record] : checkpoint_.rules) {
    if (!rules_.contains(id)) {
      // Only this leader knows that Kyverno may have lost track of an object. Store that fact,
      // because the next leader must hold the deletion too.
      generated_.ForEach(id, [this](const Owner& owner, const Downstream& object) {
        if (object.is_unknown_to_kyverno) store_->MarkUnknownToKyverno(owner, object.uid);
      });
      if (record.deletes && env_.enabled.generate) generated_.WatchResourcesOf(record);
      removed_.OnUnloaded(id);
    } else if (rules_.at(id)->rule->synchronizes) {
      // Also watch the resources in which the rule has had objects, because
      // GeneratedObjects::Search leaves out those that we have lost the permission to delete.
      generated_.WatchResourcesOf(record);
    }
    synchronizes = synchronizes || record.deletes || record.lists_objects;
  }
  if (synchronizes && env_.enabled.generate && !std::exchange(has_searched_, true))
    generated_.Search();
  generated_.FollowVersions();
  triggers_.Want(wanted);
  if (update_requests_) update_requests_->Reconsider();
  SweepAfterExceptions();
  SweepNew();
}

// A rule switches from recorded requests to the watch when the last excluded user is removed, or
// the last exception that reads the requester. The watch must then not run the rule for triggers
// whose requests it has already handled or was exempt from.
void TriggerController::NoteRecording(RuleState& state) {
  const TriggerRule& rule = *state.rule;
  const auto found = checkpoint_.rules.find(state.id);
  if (found == checkpoint_.rules.end() ||
      !rule.WorksAs(state.digest != 0 ? state.digest : found->second.digest))
    return;  // the rule was edited, which ReconcileRule handles
  RuleRecord& record = found->second;
  const bool was_recorded = std::exchange(record.is_recorded, IsRecorded(rule, record));
  if (rule.synchronizes) return;
  // The rule now needs recorded requests. Warn, because no webhook has recorded what happened
  // between the end of the last leader's watch and now.
  if (!was_recorded && record.is_recorded && rule.could_follow_watch && state.digest == 0)
    WarnOfUnknownTriggers(env_, "a rule now reads the requester", {rule.policy->Describe()});
  if (!was_recorded || !rule.follows_watch()) return;
  state.since = record.since = std::max(record.since, Moment{NowSeconds(), 0});
  save_.StartWithin(0);
  if (state.digest == 0)
    WarnOfUnknownTriggers(env_, "a rule no longer reads the requester", {rule.policy->Describe()});
}

void TriggerController::ReconcileRule(const std::string& id,
                                      const controllers::WorkQueue::Done& done) {
  const auto found = rules_.find(id);
  if (found == rules_.end()) return done({});
  const std::shared_ptr<RuleState> state = found->second;
  const TriggerRule& rule = *state->rule;
  if (state->digest == rule.digest) return done({});
  RuleRecord fresh{.api_version = rule.policy->uid.empty() ? "" : rule.policy->api_version,
                   .since = {},
                   .match_digest = rule.match_digest,
                   .deletes = rule.synchronizes && !rule.orphans,
                   .clones_list = rule.clones_list,
                   .policy_uid = rule.policy->uid};
  fresh.is_recorded = IsRecorded(rule, fresh);
  jobs_.Run([id, fresh](Environment& env) { return WrittenAt(env.client, id, fresh); },
            [this, id, done, state, fresh, digest = rule.digest](const base::Result<Moment>& at) {
              if (!at.ok()) env_.Fail(Controller::kGenerate, id, at.error());
              if (!at.ok() || state->rule == nullptr || state->rule->digest != digest)
                return done({true});
              RuleRecord& record = checkpoint_.rules[id];
              const RuleRecord old = std::exchange(record, fresh);
              record.paired = old.paired;
              record.held_targets = old.held_targets;
              record.holds_targets_until = old.holds_targets_until;
              record.lacks_marks = old.lacks_marks;
              // A record with another policy UID is of a rule that has come back, and so begins
              // anew.
              const bool is_known = old.since != Moment() && old.policy_uid == fresh.policy_uid;
              const bool has_same_triggers =
                  old.match_digest == fresh.match_digest &&
                  (!KnowsTriggersOnlyAsRequests(old) || KnowsTriggersOnlyAsRequests(fresh));
              record.since = is_known && has_same_triggers ? old.since : *at;
              record.digest = is_known ? old.digest : 0;
              record.content_digest = is_known ? old.content_digest : 0;
              record.target_digest = is_known ? old.target_digest : 0;
              record.has_deleted = is_known && !record.deletes && (old.deletes || old.has_deleted);
              // The new version is 0 if the policy is gone.
              record.version = at->version != 0 ? at->version : old.version;
              if (record.digest == digest && state->digest == 0) record = old;
              record.was_predicted = state->holds_due_deletions;
              prediction().NoteUse(record);
              // A policy that was created under this leader has no objects from before it.
              const bool is_created_now = !fresh.policy_uid.empty() &&
                                          state->rule->policy->generation == 1 &&
                                          at->seconds > began_seconds_;
              state->is_compared = record.is_compared = old.is_compared || is_created_now;
              state->followed_since = record.followed_since =
                  old.followed_since != 0 ? old.followed_since : began_seconds_;
              // `record.digest` is the version that all triggers have seen, `before` the one that
              // this leader had, and `digest` the new one.
              const std::int64_t before = std::exchange(state->digest, digest);
              const std::int64_t content_before =
                  std::exchange(state->content_digest, state->rule->content_digest);
              if (!state->rule->WorksAs(before)) {
                NoteEditOfValues(*state, before == 0 ? state->content_digest : content_before,
                                 record);
                const bool is_swept = before == 0 && state->rule->WorksAs(record.digest);
                const bool is_first = before == 0 && record.digest == 0;
                state->change = is_swept   ? RuleChange::kNone
                                : is_first ? RuleChange::kIntroduced
                                           : RuleChange::kEdited;
                state->since = record.since;
                state->saw_edit = before != 0;
                state->written = *at;
                state->swept.clear();
                queue_->OnRuleChanged(id);
              }
              save_.StartWithin(0);
              SweepNew();
              done({});
            });
}

void TriggerController::NoteEditOfValues(RuleState& state, std::int64_t loaded,
                                         RuleRecord& record) const {
  const std::int64_t stored = record.digest == 0 ? state.content_digest : record.content_digest;
  const RuleVersions& versions = env_.rule_versions;
  if (!versions.KeepsValuesOf(*state.rule, loaded) ||
      !versions.KeepsValuesOf(*state.rule, stored)) {
    state.cause_of_edit = kRuleChanged;
    return;
  }
  const bool is_only_settings = loaded == state.content_digest && stored == state.content_digest;
  state.cause_of_edit = is_only_settings ? kResync : kMatchChanged;
  // The next leader may never have loaded the old version, and must keep the values too.
  if (record.digest != 0) record.content_digest = state.content_digest;
}

void TriggerController::OnPauseToggled() {
  if (!queue_) return;
  queue_->OnPauseToggled();
  if (env_.paused) return;
  grace_periods_.Restart();
  removed_.Restart();
  if (update_requests_) update_requests_->Reconsider();
}

void TriggerController::OnTrigger(const TriggerWatches::Change& change) {
  using Type = TriggerWatches::Change::Type;
  const std::string path = change.object.resource->Path();
  const Trigger& trigger = change.trigger;
  if (change.type == Type::kDeleted) queue_->ForgetDeleted(trigger.uid);
  if (inbox_) inbox_->OnChanged(change.object);
  base::Arena arena;
  for (const auto& [id, state] : rules_) {
    const TriggerRule& rule = *state->rule;
    if (!state->followed.contains(path) || !IsInScope(rule, change.object)) continue;
    if (change.type != Type::kDeleted) state->trigger_changed_milliseconds = uv_now(env_.loop());
    TriggerQueue::Item item{state};
    const bool is_skipped = (change.is_own && rule.skips_own_requests) ||
                            env_.view->excluded_namespaces.contains(change.object.ns);
    const bool is_watched =
        change.type == Type::kCreated ? rule.follows_watch() : rule.watches_updates();
    if (change.type != Type::kDeleted && is_watched && !is_skipped) {
      item.causes = change.type == Type::kCreated ? kCreated : kUpdated;
      item.event = {
          change.type == Type::kCreated ? trigger.created.seconds : trigger.written.by_anyone,
          trigger.created.version};
    } else if (rule.synchronizes && (states_.Of({id, trigger.uid}).has_applied() ||
                                     // The rule may be generating for this trigger.
                                     queue_->Has(trigger.uid, id))) {
      item.causes = is_skipped ? kResync : kTriggerChanged;
      if (prediction().NeedsEvidence() && !change.last_state.is_null())
        item.last_state = json::ToString(change.object.resource->Typed(change.last_state, arena));
    }
    if (item.causes != 0) queue_->Add(trigger.uid, change.object, std::move(item));
  }
  if (change.type == Type::kDeleted) queue_->OnDeleted(trigger.uid);
}

void TriggerController::OnGenerated(const Owner& owner, Cause cause, const Downstream* former) {
  if (former != nullptr && states_.Of(owner).marks.applied.contains(former->uid)) {
    SyncMarks marks = states_.Of(owner).marks;
    marks.applied.erase(former->uid);
    store_->SetMarks(owner, std::move(marks));
    // The rule may use the name again, but must not take the object for one that has lost its
    // labels.
    const Downstream name{former->ref, {}};
    return OnGenerated(owner, kResync, &name);
  }
  const auto found = rules_.find(owner.rule);
  if (found == rules_.end() || !found->second->rule->synchronizes || owner.trigger_uid.empty())
    return;
  const RuleState& state = *found->second;
  const bool is_known = triggers_.Find(owner.trigger_uid) != nullptr;
  // Nothing is queued if the rule's first pass over all triggers is still to come, since that pass
  // finds the object. A deleted object of an unknown trigger needs no work either.
  if (state.followed.empty() ||
      (!is_known && (former != nullptr || state.followed.size() != state.resources.size())))
    return;
  if (former != nullptr) unattended_->OnDeparted(*state.rule, owner, *former);
  TriggerQueue::Item item{found->second, cause};
  if (former != nullptr) item.objects = {*former};
  item.is_sweep = !state.is_compared;  // the watch may have listed the object after the sweep
  queue_->Add(owner.trigger_uid, {}, std::move(item));
}

// Handles an object whose labels now name another rule or trigger. If its update is *held* (waits
// for the user's approval), it stays held under the new labels.
void TriggerController::OnMoved(const Owner& from, const Owner& to, const std::string& uid) {
  if (!rules_.contains(to.rule)) return;
  if (!rules_.contains(from.rule) && from.trigger_uid == to.trigger_uid)
    states_.Edit(from).successor = to.rule;
  store_->CopyHold(from, to, uid);
  OfferRequests(rules_.at(to.rule), from.rule);
}

void TriggerController::NoteProgress() {
  std::map<std::string, std::optional<Moment>> marks;
  for (const auto& [id, state] : rules_) {
    for (const auto& [path, resource] : state->resources) {
      marks.try_emplace(path, triggers_.Progress(path));
      if (!state->followed.contains(path)) marks[path].reset();
    }
  }
  std::set<const ActiveRule*> sweeping;
  queue_->ForEach([&](const ObjectRef&, const TriggerQueue::Item& item) {
    if (item.is_kept != nullptr && *item.is_kept) return;
    if (item.is_sweep) sweeping.insert(item.rule.get());
    if (item.event == Moment()) return;
    for (const auto& [path, resource] : item.rule->resources) {
      if (std::optional<Moment>& mark = marks[path])
        mark = {std::min(mark->seconds, item.event.seconds),
                std::min(mark->version, item.event.version - 1)};
    }
  });
  std::set<std::string> watched;
  for (const auto& [path, mark] : marks) {
    if (mark) checkpoint_.handled[path] = *mark;
    if (checkpoint_.handled.contains(path) && triggers_.Progress(path)) watched.insert(path);
  }
  NoteRecentTriggers(std::move(watched));
  for (const auto& [id, state] : rules_) {
    if (state->digest == 0 || state->swept.size() != state->resources.size() ||
        sweeping.contains(state.get()))
      continue;
    state->has_ended_first_pass = true;
    RuleRecord& record = checkpoint_.rules[id];
    record.digest = state->digest;
    record.content_digest = state->content_digest;
    // A resource that is not served now may have objects when it returns.
    if (!state->rule->synchronizes ||
        (generated_.IsCompleteFor(*state->rule) && !state->resources.empty()))
      state->is_compared = record.is_compared = true;
  }
}

// Returns the checkpoint to store. While Portcullis predicts Kyverno's behavior, a rule may have
// SyncMarks (facts about its generated objects) that are not in the journal yet. For such a rule,
// the result sets `lacks_marks` and keeps the last saved `target_digest`, so that the next leader
// rebuilds the marks in ReplaceLostMarks and NoteTarget. At worst, more changes then wait for the
// user's approval.
Checkpoint TriggerController::StorableCheckpoint() const {
  Checkpoint out = checkpoint_;
  for (auto& [id, record] : out.rules) {
    if (!prediction().HoldsUnfollowedObjects() || !store_->HasUnsavedMarks(id)) continue;
    record.lacks_marks = true;
    const auto old = saved_.rules.find(id);
    if (old != saved_.rules.end() && old->second.policy_uid == record.policy_uid &&
        old->second.target_digest != 0)
      record.target_digest = old->second.target_digest;
  }
  return out;
}

void TriggerController::Save() {
  save_.Start(is_saving_ ? 100 : kSavePeriodMilliseconds);
  if (is_saving_ || !env_.leads()) return;
  NoteProgress();
  if (generated_.TakePairingChange()) {
    for (auto& [id, record] : checkpoint_.rules) generated_.NotePairing(id, record);
  }
  const Checkpoint sent = StorableCheckpoint();
  if (sent != checkpoint_) save_.StartWithin(kPublishPeriodMilliseconds);
  if (sent == saved_) return;
  is_saving_ = true;
  journal_.Set(kCheckpointShard, kCheckpointKey, PackEntry(sent.ToJson()),
               [this, sent](bool is_stored) {
                 is_saving_ = false;
                 if (!is_stored) return save_.StartWithin(1000);
                 saved_ = sent;
               });
}

void TriggerController::Publish() {
  publish_.Start(kPublishPeriodMilliseconds);
  const auto is_starting = [](const auto& item) {
    return !item.second->is_compared || !item.second->has_ended_first_pass;
  };
  NoteEndOfPrediction();
  if (generated_.has_pairing_changed() || std::ranges::any_of(rules_, is_starting))
    save_.StartWithin(0);
  removed_.MarkApplied(*store_);
  SweepAfterExceptions();  // an exception may have expired
  OfferObjects();
  Backlog backlog;
  std::set<std::string> with_update;  // the ObjectRef::Key of each trigger
  queue_->ForEach([&](const ObjectRef& trigger, const TriggerQueue::Item& item) {
    if (!item.request.empty() && !item.failures.quick_retries_exhausted)
      with_update.insert(trigger.Key());
    // A recorded request that is still in the journal is left out until it counts as failed,
    // because `portcullis triggers list` reads it from there.
    if (item.rule->rule != nullptr && (!item.done || item.failures.quick_retries_exhausted))
      backlog.Add(
          item.failures.quick_retries_exhausted ? BacklogState::kFailed : BacklogState::kPending,
          item.rule->id, trigger, item.problem);
  });
  grace_periods_.List(backlog);
  removed_.List(backlog);
  held_.Retain([this](const Owner& owner, const Downstream& object) {
    const auto state = rules_.find(owner.rule);
    const bool is_own = states_.Of(owner).Find(object.uid) != nullptr;
    if (state == rules_.end()) return removed_.IsUnderWay(owner.rule) && is_own;
    const TriggerRule& rule = *state->second->rule;
    const bool has_trigger = triggers_.Find(owner.trigger_uid) != nullptr;
    if (!rule.synchronizes) return !rule.generates && has_trigger;
    // An object that belongs to another trigger stays held only while this trigger wants it.
    return is_own || (has_trigger && generated_.Shows(owner, object) &&
                      states_.Of(owner).contested.contains(object.ref.Key()));
  });
  const auto awaits_update = [&](const Owner& owner) {
    ObjectRef trigger;
    return triggers_.Find(owner.trigger_uid, &trigger) != nullptr &&
           (with_update.contains(trigger.Key()) || (inbox_ && inbox_->Awaits(trigger)));
  };
  held_.List(awaits_update, backlog);
  std::vector<const TriggerRule*> followed;
  for (const auto& [id, state] : rules_) {
    if (state->followed.size() == state->resources.size()) followed.push_back(state->rule);
    if (!state->has_queued_lost_triggers) FindLostTriggers(state);
    if (!state->rule->synchronizes || !generated_.is_synced() || !checkpoint_.rules.contains(id))
      continue;
    for (const auto& [resource, problem] : generated_.ProblemsOf(checkpoint_.rules.at(id)))
      ListFailureOfRule(id, "its objects are not kept in sync: " + problem, backlog);
  }
  unattended_->List(followed, backlog);
  publisher_->Publish(backlog,
                      queued() == 0 || uv_now(env_.loop()) - began_ > kTidyPeriodMilliseconds);
  env_.journal_usage = std::max(kept_->usage(), inbox_ ? inbox_->usage() : 0);
}

void TriggerController::Tidy() {
  tidy_.Start(kTidyPeriodMilliseconds);
  const auto may_exist = [this](const Owner& owner) {
    const auto state = rules_.find(owner.rule);
    return state == rules_.end() ||
           state->second->followed.size() != state->second->resources.size() ||
           triggers_.Find(owner.trigger_uid) != nullptr ||
           std::ranges::any_of(state->second->followed,
                               std::bind_front(&TriggerWatches::IsInterrupted, &triggers_));
  };
  generated_.Retain(
      [&](const Owner& owner) { return rules_.contains(owner.rule) && may_exist(owner); });
  store_->Tidy([&](const Owner& owner) {
    const TriggerState& state = states_.Of(owner);
    if (!rules_.contains(owner.rule) && !removed_.IsUnderWay(owner.rule))
      return checkpoint_.rules.contains(owner.rule) && !state.objects.empty();
    const bool protects = state.marks.is_behind || !state.marks.applied.empty();
    return may_exist(owner) || (protects && !state.objects.empty());
  });
  states_.DropEmpty();
  removed_.NoteVersions();
  removed_.ForgetEnded();
  queue_->Tidy();
}

bool TriggerController::Drain() {
  if (!queue_) return true;
  queue_->Stop();
  if (inbox_) inbox_->Stop();
  const bool is_idle = queue_->running() == 0 && !triggers_.has_unreported_change();
  if (is_idle) Save();
  // A request that has run must leave the journal, or the next leader would run it again.
  return is_idle && store_->Drain() && !is_saving_ && !kept_->IsSaving() &&
         !(inbox_ && inbox_->IsHandling());
}

std::size_t TriggerController::queued() const {
  if (!inbox_) return 1;
  const auto unswept = std::ranges::count_if(rules_, [](const auto& item) {
    return item.second->swept.size() != item.second->resources.size();
  });
  return queue_->size() + inbox_->size() + lifecycle_.size() + removed_.busy() +
         static_cast<std::size_t>(unswept) + (update_requests_ ? update_requests_->size() : 0);
}

}  // namespace portcullis::background

#include "background/triggers/leader/trigger_controller.h"

#include <algorithm>
#include <chrono>
#include <limits>

#include "background/triggers/journal/stored_state.h"
#include "background/triggers/leader/rule_versions.h"
#include "background/triggers/leader/watch_progress.h"
#include "background/triggers/run/rule_life.h"
#include "background/triggers/run/rule_run.h"
#include "json/json.h"

namespace portcullis::background {
namespace {

constexpr std::uint64_t kSavePeriodMilliseconds = 15'000;
constexpr std::uint64_t kPublishPeriodMilliseconds = 2000;
constexpr std::uint64_t kTidyPeriodMilliseconds = 60'000;
constexpr std::uint64_t kPollPeriodMilliseconds = 60'000;

// Returns the `uid` of an AdmissionRequest in JSON, or "" if it has none.
std::string UidOfRequest(const std::string& request) {
  base::Arena arena;
  return std::string(json::Parse(request, arena).value_or(doc::Value()).StringAt("uid"));
}

}  // namespace

TriggerController::TriggerController(Environment& env, ReportQueue& reports)
    : env_(env),
      reports_(reports),
      journal_(env),
      began_(uv_now(env.loop())),
      next_poll_(began_ + kPollPeriodMilliseconds),
      triggers_(env, std::bind_front(&TriggerController::OnTrigger, this),
                [this] { BeginPasses(); }),
      removed_(env, checkpoint_.rules,
               [this](const std::string& id) {
                 save_.StartWithin(0);
                 synchronizer_->OnRuleChanged(id);
               }),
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
    state.ok() ? Begin(std::move(*state)) : load_.Start(1000);
  });
}

void TriggerController::Begin(StoredState state) {
  saved_ = checkpoint_ = state.checkpoint;
  NoteUpgrade(*env_.view, env_.client.NowSeconds(), checkpoint_);
  if (checkpoint_.start == 0) {
    const auto uptime = std::chrono::floor<std::chrono::microseconds>(
        std::chrono::steady_clock::now() - env_.started);
    checkpoint_.start = kube::ServerClock::UnixSeconds(env_.client.Now() - uptime);
    WarnOfNewJournal(env_);
  }
  records_ = std::make_shared<GenerateRecords>(
      state.origins, checkpoint_.compares_until.value_or(std::numeric_limits<std::int64_t>::max()));
  store_.emplace(env_, *records_);
  kept_.emplace(env_, std::bind_front(&TriggerController::OnKeptLoaded, this));
  publisher_.emplace(env_, std::move(state.backlog));
  const auto prepare = [this](const std::string& uid, RuleTask& task) {
    if (task.rule->synchronizes) synchronizer_->Prepare(uid, task);
    if (!task.rule->generates) held_.Prepare(task);
  };
  const auto learn = [this](const TriggerJob& job, const RuleTask& task,
                            const RuleOutcome& outcome) {
    if (task.rule->synchronizes) synchronizer_->Learn(job, task, outcome);
    if (!task.rule->generates) held_.Learn({task.rule->id, job.uid}, outcome);
  };
  queue_.emplace(env_, TriggerQueue::Parts{triggers_, reports_, *store_, *kept_, prepare, learn,
                                           std::bind_front(&TriggerController::PassOn, this)});
  synchronizer_.emplace(env_, records_,
                        Synchronizer::Parts{rules_, checkpoint_.rules, triggers_, *queue_, *store_,
                                            [this] { return !inbox_ || inbox_->IsCatchingUp(); },
                                            [this] { BeginPasses(); }});
  Update();
  Save();
  Tidy();
  publish_.Start(kPublishPeriodMilliseconds);
}

void TriggerController::Update() {
  if (!queue_) return;
  // Note how far each watch has come first. If a watch is now replaced by one of another API
  // version, the new one resumes from there.
  NoteWatchProgress(rules_, triggers_, *queue_, checkpoint_);
  for (const auto& [id, state] : rules_) state->rule = nullptr;
  std::map<std::string, ResourcePtr> wanted;
  bool synchronizes = false;
  for (const TriggerRule& rule : env_.view->catalog->rules()) {
    removed_.OnLoaded(rule.id);
    if (!rule.IsEnabled(env_.enabled)) {
      checkpoint_.rules.erase(rule.id);
      continue;
    }
    RulePtr& state = rules_[rule.id];
    if (state == nullptr || state->policy_uid != rule.policy->uid)
      state = std::make_shared<ActiveRule>(ActiveRule{rule.id, rule.policy->uid});
    state->rule = &rule;
    state->resources.clear();
    if (rule.follows_watch() || rule.on_existing || rule.synchronizes) {
      for (const ResourcePtr& resource : env_.client.resources()->Matching(rule.resources))
        wanted[resource->Path()] = state->resources[resource->Path()] = resource;
    }
    for (std::set<std::string>* paths : {&state->passed, &state->followed})
      std::erase_if(*paths,
                    [&](const std::string& path) { return !state->resources.contains(path); });
    NoteRecording(*state);
    if (state->digest == 0) state->since.seconds = std::numeric_limits<std::int64_t>::max();
    NoteLoadedVersion(*state, checkpoint_.rules);
    if (state->digest != rule.digest) lifecycle_.Hurry(rule.id);
    synchronizes = synchronizes || rule.synchronizes;
  }
  std::erase_if(rules_, [](const auto& item) { return item.second->rule == nullptr; });
  queue_->OnRuleChanged({});
  // The checkpoint keeps resources that are not watched: discovery lacks CRDs while an API server
  // starts.
  for (const auto& [id, record] : checkpoint_.rules) {
    if (!rules_.contains(id)) removed_.OnUnloaded(id);
    synchronizes = synchronizes || record.lists_objects;
  }
  if (synchronizes && env_.enabled.generate && !std::exchange(has_searched_, true))
    synchronizer_->generated().Search();
  synchronizer_->Update();
  triggers_.Want(wanted);
  if (update_requests_) update_requests_->Reconsider();
  BeginPasses();
}

// A rule switches from recorded requests to the watch when the last excluded user is removed, or
// the last exception that reads the requester. The watch must then not run the rule for triggers
// whose requests it has already handled or was exempt from.
void TriggerController::NoteRecording(ActiveRule& state) {
  const TriggerRule& rule = *state.rule;
  const auto found = checkpoint_.rules.find(state.id);
  if (found == checkpoint_.rules.end() ||
      !rule.WorksAs(state.digest != 0 ? state.digest : found->second.digest))
    return;  // the rule was edited, which ReconcileRule handles
  RuleRecord& record = found->second;
  const bool was_recorded = std::exchange(record.is_recorded, IsRecorded(rule));
  if (rule.synchronizes) return;
  // The rule now needs recorded requests. Warn, because no webhook has recorded what happened
  // between the end of the last leader's watch and now.
  if (!was_recorded && record.is_recorded && rule.could_follow_watch && state.digest == 0)
    WarnOfUnknownTriggers(env_, "a rule now reads the requester", {rule.policy->Describe()});
  if (!was_recorded || !rule.follows_watch()) return;
  state.since = record.since = std::max(record.since, Moment{env_.client.NowSeconds(), 0});
  save_.StartWithin(0);
  if (state.digest == 0)
    WarnOfUnknownTriggers(env_, "a rule no longer reads the requester", {rule.policy->Describe()});
}

void TriggerController::ReconcileRule(const std::string& id,
                                      const controllers::WorkQueue::Done& done) {
  const auto found = rules_.find(id);
  if (found == rules_.end()) return done({});
  const RulePtr state = found->second;
  const TriggerRule& rule = *state->rule;
  if (state->digest == rule.digest) return done({});
  const RuleRecord fresh = NewRecordOf(rule);
  jobs_.Run([id, fresh](Environment& env) { return WrittenAt(env.client, id, fresh); },
            [this, id, done, state, fresh, digest = rule.digest](const base::Result<Moment>& at) {
              if (!at.ok()) env_.Fail(Controller::kGenerate, id, at.error());
              if (!at.ok() || state->rule == nullptr || state->rule->digest != digest)
                return done({true});
              RuleRecord& record = checkpoint_.rules[id];
              if (at->version != 0 || !IsOfSamePolicy(record, fresh)) removed_.NoteSeen(id);
              if (BeginVersion(*state, record, fresh, *at)) queue_->OnRuleChanged(id);
              save_.StartWithin(0);
              BeginPasses();
              done({});
            });
}

void TriggerController::BeginPasses() {
  constexpr std::uint64_t kWhileCatchingUp = 100;
  for (const auto& [id, state] : rules_) {
    const TriggerRule& rule = *state->rule;
    if (state->digest != rule.digest ||
        (rule.synchronizes && !synchronizer_->generated().is_synced()))
      continue;
    // Wait for the recorded requests. The last leader may have acted on a newer request than the
    // stored one, and a run with the stored one would undo that.
    if (rule.synchronizes && rule.needs_request() && (!inbox_ || inbox_->IsCatchingUp())) {
      passes_.StartWithin(kWhileCatchingUp);
      continue;
    }
    // When an exception ends, a synchronized rule generates the missing objects.
    const std::uint64_t exceptions =
        env_.view->catalog->ExceptionsDigest(rule, env_.client.NowSeconds());
    bool has_changed = std::exchange(state->exceptions_digest, exceptions) != exceptions &&
                       rule.synchronizes && state->has_begun;
    if (has_changed) {
      for (const std::string& path : state->passed) QueuePass(state, path, /*is_resync=*/true);
    }
    // A new rule that holds nothing yet has no object that an earlier version has wanted.
    if (!state->has_begun && state->is_first_version && rule.synchronizes &&
        synchronizer_->generated().has_listed_all() &&
        !synchronizer_->generated().HoldsAny({id, {}}))
      checkpoint_.rules[id].NoteSteady(rule);
    bool has_answered = true;
    for (const auto& [path, resource] : state->resources) {
      has_answered = has_answered && (triggers_.IsSynced(path) || triggers_.CannotList(path));
      if (!triggers_.IsSynced(path) || !state->passed.insert(path).second) continue;
      QueuePass(state, path, /*is_resync=*/false);
      state->followed.insert(path);
    }
    if (has_answered && !std::exchange(state->has_begun, true)) has_changed = true;
    if (has_changed && rule.generates) synchronizer_->OnRuleChanged(id);
  }
}

void TriggerController::QueuePass(const RulePtr& state, const std::string& path, bool is_resync) {
  const TriggerRule& rule = *state->rule;
  state->is_pass_done = false;
  const MissedChanges missed(checkpoint_, *state, path);
  const bool on_existing = rule.on_existing && !rule.synchronizes &&
                           (is_resync ? !rule.generates : state->is_new_version);
  triggers_.ForEach(path, [&](const ObjectRef& ref, const Trigger& trigger) {
    if (!state->IsInScope(ref)) return;
    WorkItem item{.rule = state, .is_of_pass = !is_resync};
    if (!is_resync) missed.AddTo(trigger, item);
    if (on_existing) item.causes |= kExisting;
    if (rule.synchronizes) {
      const unsigned standing = StandingCauses(trigger, rule, state->since);
      if ((rule.follows_watch() ? standing : standing & kExisting) != 0 ||
          synchronizer_->Knows({state->id, trigger.uid}))
        item.causes |= kResync;
    }
    if (item.causes != 0) queue_->Add(trigger.uid, ref, std::move(item));
  });
}

void TriggerController::OnPauseToggled() {
  if (!queue_) return;
  queue_->OnPauseToggled();
  if (env_.paused) return;
  for (const auto& [id, state] : rules_) state->pass_ended_at.reset();
  AdvanceComparison(/*have_passes_ended=*/false);
  synchronizer_->sweeper().Resume();
  if (update_requests_) update_requests_->Reconsider();
}

void TriggerController::OnTrigger(const TriggerWatches::Change& change) {
  using Type = TriggerWatches::Change::Type;
  const std::string path = change.object.resource->Path();
  const Trigger& trigger = change.trigger;
  if (inbox_) inbox_->OnChanged(change.object);
  if (change.type == Type::kDeleted) queue_->OnDeleted(trigger.uid);
  for (const auto& [id, state] : rules_) {
    const TriggerRule& rule = *state->rule;
    if (change.type == Type::kDeleted || !state->followed.contains(path) ||
        !state->IsInScope(change.object))
      continue;
    const Owner owner{id, trigger.uid};
    WorkItem item{.rule = state,
                  .urgency = synchronizer_->HoldsAccess(owner) ? controllers::Urgency::kRevocation
                                                               : controllers::Urgency::kChange};
    const bool is_skipped = (change.is_own && rule.skips_own_requests) ||
                            env_.view->excluded_namespaces.contains(change.object.ns);
    const bool is_created = change.type == Type::kCreated;
    if (!is_skipped && (is_created ? rule.follows_watch() : rule.watches_updates())) {
      item.causes = is_created ? kCreated : kUpdated;
      item.event = {is_created ? trigger.created.seconds : trigger.written.by_anyone,
                    trigger.created.version};
    } else if (rule.synchronizes && !is_created && synchronizer_->Knows(owner)) {
      item.causes = kTriggerChanged;
    }
    if (item.causes != 0) queue_->Add(trigger.uid, change.object, std::move(item));
  }
  synchronizer_->OnTriggerChanged(change);
}

void TriggerController::OnKeptLoaded(const std::vector<KeptTrigger>& all) {
  for (const KeptTrigger& kept : all) {
    const auto state = rules_.find(kept.rule);
    const bool has_rule = state != rules_.end() && state->second->policy_uid == kept.policy_uid;
    // Release 0.9 kept some work of synchronized rules whose trigger it did not know.
    if (!has_rule || kept.trigger.resource == nullptr) {
      PassOn(kept.rule, kept.uid, kept.trigger, kept.request,
             [this, key = kept.Key()] { kept_->Remove(key); });
      continue;
    }
    if (!kept.request.empty()) inherited_requests_.emplace(kept.rule, UidOfRequest(kept.request));
    queue_->Add(kept.uid, kept.trigger,
                {.rule = state->second,
                 .causes = kept.causes,
                 .urgency = kept.request.empty() ? controllers::Urgency::kBacklog
                                                 : controllers::Urgency::kChange,
                 .request = kept.request,
                 .order = kept.order,
                 .mutated = {kept.finished.begin(), kept.finished.end()},
                 .kept_key = kept.Key()});
  }
  if (inbox_) return;
  inbox_.emplace(env_, guard_, removed_.confirmed(),
                 std::bind_front(&TriggerController::OnRequest, this));
  if (env_.tuning.update_requests_from.empty()) return;
  const auto has_room = [this] {
    constexpr std::size_t kMaxQueued = 100;
    return queue_->size() < kMaxQueued &&
           (!has_searched_ || synchronizer_->generated().is_synced());
  };
  update_requests_.emplace(env_, has_room,
                           std::bind_front(&TriggerController::OnRequestedWork, this));
}

void TriggerController::OnRequest(const AcceptedRequest& request, std::function<void()> done) {
  const auto found = rules_.find(request.rule);
  if (found == rules_.end())
    return PassOn(request.rule, request.uid, request.trigger, request.is_own ? "" : request.request,
                  std::move(done));
  if ((request.is_own && found->second->rule->skips_own_requests) ||
      inherited_requests_.erase({request.rule, request.request_uid}) != 0)
    return done();
  queue_->Add(request.uid, request.trigger,
              {.rule = found->second,
               .urgency = controllers::Urgency::kChange,
               .request = request.request,
               .skips_throttle = request.skips_throttle,
               .done = std::move(done)});
}

void TriggerController::PassOn(const std::string& id, const std::string& uid,
                               const ObjectRef& trigger, const std::string& request,
                               std::function<void()> done) {
  const auto removed = checkpoint_.rules.find(id);
  const auto unfinished = std::make_shared<std::size_t>(1);
  const auto count_down = [unfinished, done = std::move(done)] {
    if (--*unfinished == 0) done();
  };
  for (const auto& [other, state] : rules_) {
    const TriggerRule& rule = *state->rule;
    if (request.empty() || removed == checkpoint_.rules.end() ||
        rule.match_digest != removed->second.match_digest || !FollowsStoredTrigger(rule, request) ||
        !HasScopeOf(other, id) || !state->IsInScope(trigger))
      continue;
    ++*unfinished;
    queue_->Add(uid, trigger,
                {.rule = state,
                 .urgency = controllers::Urgency::kChange,
                 .request = request,
                 .done = count_down});
  }
  if (*unfinished == 1) NoteDiscarded(env_, id, trigger, uid, "its rule is gone");
  count_down();
}

void TriggerController::OnRequestedWork(const RequestedWork& work, std::function<void()> done) {
  const auto found = rules_.find(work.rule);
  if (found == rules_.end() || !found->second->IsInScope(work.trigger)) return done();
  // Kyverno was about to update or delete the objects, so they need no comparison.
  if (found->second->rule->synchronizes && !work.uid.empty())
    synchronizer_->Approve({work.rule, work.uid});
  queue_->Add(work.uid, work.trigger,
              {.rule = found->second,
               .causes = work.causes,
               .request = work.request,
               .done = std::move(done)});
}

void TriggerController::NoteProgress() {
  const std::uint64_t now = uv_now(env_.loop());
  NoteWatchProgress(rules_, triggers_, *queue_, checkpoint_);
  // A pass has ended once its work would survive a change of leader. It is settled once each item
  // has had its quick attempts.
  std::set<const ActiveRule*> unended, unsettled;
  queue_->ForEach([&](const ObjectRef&, const WorkItem& item) {
    if (item.is_of_pass && !item.survives_leader()) unended.insert(item.rule.get());
    if (item.is_of_pass && !item.failures.quick_retries_exhausted)
      unsettled.insert(item.rule.get());
  });
  bool have_passes_ended = true;
  for (const auto& [id, state] : rules_) {
    const bool has_begun = state->has_begun && state->digest == state->rule->digest;
    if (has_begun && state->passed.size() == state->resources.size() &&
        !unended.contains(state.get()))
      checkpoint_.rules[id].digest = state->digest;
    if (!state->rule->synchronizes) continue;
    if (!has_begun || unsettled.contains(state.get()) || env_.paused) {
      have_passes_ended = false;
    } else if (!state->pass_ended_at) {
      state->pass_ended_at = now;
    } else if (now - *state->pass_ended_at >= env_.grace()) {
      checkpoint_.rules[id].NoteSteady(*state->rule);
    }
  }
  AdvanceComparison(have_passes_ended);
}

void TriggerController::AdvanceComparison(bool have_passes_ended) {
  std::optional<std::int64_t>& until = checkpoint_.compares_until;
  // Kyverno may write objects for as long as the controllers are paused or disabled.
  if (until == 0 || env_.paused || !env_.enabled.generate) return;
  if (!until) records_->CompareUntil(until.emplace(env_.client.NowSeconds()));
  const bool has_seen_all = !has_searched_ || synchronizer_->generated().has_listed_all();
  if (!have_passes_ended || !has_seen_all || removed_.busy() != 0 ||
      synchronizer_->sweeper().unjudged() != 0)
    return;
  synchronizer_->HoldUncompared();
  store_->Flush();
  if (!store_->HasUnsaved()) records_->CompareUntil(until.emplace(0));
}

void TriggerController::Save() {
  save_.Start(is_saving_ ? 100 : kSavePeriodMilliseconds);
  if (is_saving_ || !env_.leads()) return;
  NoteProgress();
  if (checkpoint_ == saved_) return;
  is_saving_ = true;
  journal_.Set(kCheckpointShard, kCheckpointKey, PackEntry(checkpoint_.ToJson()),
               [this, sent = checkpoint_](bool is_stored) {
                 is_saving_ = false;
                 if (!is_stored) return save_.StartWithin(1000);
                 saved_ = sent;
               });
}

void TriggerController::Publish() {
  publish_.Start(kPublishPeriodMilliseconds);
  const std::uint64_t now = uv_now(env_.loop());
  const auto is_starting = [this](const auto& item) {
    const auto record = saved_.rules.find(item.first);
    return record == saved_.rules.end() || record->second.digest != item.second->digest;
  };
  if (!env_.paused &&
      (saved_.compares_until.value_or(1) != 0 || std::ranges::any_of(rules_, is_starting)) &&
      env_.enabled.generate)
    save_.StartWithin(0);
  BeginPasses();  // an exception may have expired, or a list may have failed
  store_->Flush();
  Backlog backlog;
  bool is_polling = false;
  queue_->ForEach([&](const ObjectRef& trigger, const WorkItem& item) {
    is_polling = is_polling || item.is_poll;
    // A recorded request that is still in the journal is left out until it counts as failed,
    // because `portcullis triggers list` reads it from there. A poll is routine.
    const bool has_failed = item.failures.quick_retries_exhausted;
    if (item.rule->rule != nullptr && (has_failed || (!item.done && !item.is_poll)))
      backlog.Add(has_failed ? BacklogState::kFailed : BacklogState::kPending, item.rule->id,
                  trigger, item.problem, {item.command});
  });
  // Polls get at most a tenth of the time.
  if (poll_began_ && !is_polling) {
    next_poll_ = *poll_began_ + std::max(kPollPeriodMilliseconds, 10 * (now - *poll_began_));
    poll_began_.reset();
  }
  if (env_.paused && poll_began_) poll_began_ = now;
  if (!poll_began_ && now >= next_poll_ && !env_.paused) {
    poll_began_ = now;
    synchronizer_->Poll();
  }
  held_.Retain([this](const Owner& owner) {
    return rules_.contains(owner.rule) && triggers_.Find(owner.trigger_uid) != nullptr;
  });
  held_.List(backlog);
  removed_.List(backlog);
  synchronizer_->List(backlog);
  publisher_->Publish(backlog, queued() == 0 || now - began_ > kTidyPeriodMilliseconds);
  env_.journal_usage = std::max(kept_->usage(), inbox_ ? inbox_->usage() : 0);
}

void TriggerController::Tidy() {
  tidy_.Start(kTidyPeriodMilliseconds);
  synchronizer_->Tidy();
  const GeneratedObjects& generated = synchronizer_->generated();
  // A policy that does not compile may have been deleted since.
  for (const auto& [id, record] : checkpoint_.rules) {
    if (!rules_.contains(id)) removed_.OnUnloaded(id);
  }
  removed_.ForgetEnded([&](const std::string& id) {
    return checkpoint_.rules.contains(id) && checkpoint_.rules.at(id).lists_objects &&
           env_.enabled.generate && (!generated.has_listed_all() || generated.HoldsAny({id, {}}));
  });
  queue_->Tidy();
}

void TriggerController::RetryFailed() {
  if (!queue_) return;
  queue_->RetryFailed();
  removed_.RetryFailed();
  synchronizer_->sweeper().Recheck([](const Suspect&) { return true; });
  // A target that is held may have been annotated.
  for (const Owner& owner : held_.owners()) {
    if (ObjectRef trigger;
        rules_.contains(owner.rule) && triggers_.Find(owner.trigger_uid, &trigger))
      queue_->Add(owner.trigger_uid, trigger, {rules_.at(owner.rule), kResync | kExisting});
  }
  // A new leader knows which targets are held, but not for which triggers.
  for (const auto& [id, record] : checkpoint_.rules) {
    if (!rules_.contains(id) || (record.held_targets.empty() && record.holds_targets_until == 0))
      continue;
    for (const std::string& path : rules_.at(id)->passed)
      QueuePass(rules_.at(id), path, /*is_resync=*/true);
  }
  if (update_requests_) update_requests_->Reconsider();
}

void TriggerController::Resync() {
  if (!queue_) return;
  if (has_searched_) synchronizer_->generated().Search();
  if (queued() == 0) held_.OnResync();
  for (const auto& [id, state] : rules_) {
    // A rule that computes its targets is not rerun, because old triggers would undo what the
    // newest has done to their common target.
    if (state->rule->has_target_expression) continue;
    for (const std::string& path : state->passed) QueuePass(state, path, /*is_resync=*/true);
  }
  synchronizer_->sweeper().Recheck([](const Suspect&) { return true; });
}

bool TriggerController::Drain() {
  if (!queue_) return true;
  queue_->Stop();
  synchronizer_->sweeper().Stop();
  if (inbox_) inbox_->Stop();
  const bool is_idle = queue_->running() == 0 && synchronizer_->sweeper().running() == 0 &&
                       !triggers_.has_unreported_change();
  if (is_idle) Save();
  // A request that has run must leave the journal, or the next leader would run it again.
  return is_idle && store_->Drain() && !is_saving_ && !kept_->IsSaving() &&
         !(inbox_ && inbox_->IsHandling());
}

std::size_t TriggerController::queued() const {
  if (!inbox_) return 1;
  const auto unpassed = std::ranges::count_if(rules_, [](const auto& item) {
    return item.second->passed.size() != item.second->resources.size();
  });
  return queue_->size() + inbox_->size() + lifecycle_.size() + removed_.busy() +
         synchronizer_->sweeper().busy() + static_cast<std::size_t>(unpassed) +
         (update_requests_ ? update_requests_->size() : 0);
}

}  // namespace portcullis::background

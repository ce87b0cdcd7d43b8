#include "background/triggers/leader/trigger_queue.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <tuple>
#include <utility>

#include "background/triggers/journal/stored_request.h"
#include "background/triggers/leader/outcome_reports.h"
#include "background/triggers/run/rule_run.h"
#include "controllers/job_shares.h"

namespace portcullis::background {
namespace {

// A trigger is *lost* if the labels of generated objects name it, but no watch shows it. Its work
// waits this many milliseconds, because a recreated trigger has another UID, and needs the time to
// take those objects over.
constexpr std::uint64_t kLostTriggerDelayMilliseconds = 2000;
// A trigger is throttled once more than this many runs have written for it since the last Tidy(),
// because another controller may keep changing a generated object, or rules may trigger each other.
constexpr unsigned kWritesBeforeThrottling = 20;
constexpr std::uint64_t kThrottleMilliseconds = 3000;
// A rule with more errors than this in a minute gets few or no quick retries, because they would
// hold up other rules.
constexpr unsigned kErrorsBeforeCrowding = 600;
constexpr std::size_t kMaxUnkeptBytes = std::size_t{8} << 20;
// A trigger's work is dropped once its kind has not been served for this long, unless it has a
// recorded request or generated objects. The work is not dropped at once, because discovery lacks
// CRDs while an API server starts.
constexpr std::uint64_t kLongestUnservedMilliseconds = 600'000;

// Returns true if deletions need no longer wait for the rule to be evaluated for a trigger: the run
// has found out what the trigger wants, or the rule keeps failing with a lasting error.
bool HasEvaluated(const RuleOutcome& outcome, const Failures& failures) {
  constexpr unsigned kAwaitedAttempts = 6;
  if (!outcome.predecessor.empty()) return false;
  if (outcome.is_done() || outcome.unwritten || outcome.takes_trigger_for_deleted()) return true;
  return !outcome.is_repeated() &&
         (failures.quick_retries_exhausted || failures.attempts + 1 >= kAwaitedAttempts);
}

// Returns true if the run has ended with a lasting error that has not been reported for the item.
bool IsNews(const RuleOutcome& outcome, const TriggerQueue::Item& item) {
  return outcome.error && !outcome.is_repeated() && item.problem != outcome.error->message;
}

// Adds the UID to the rule's lost triggers. The set is copied, because running tasks share it.
void NoteLostTrigger(const ActiveRule& rule, const std::string& uid) {
  if (rule.lost_triggers != nullptr && rule.lost_triggers->contains(uid)) return;
  auto lost = std::make_shared<std::set<std::string>>();
  if (rule.lost_triggers != nullptr) *lost = *rule.lost_triggers;
  lost->insert(uid);
  rule.lost_triggers = std::move(lost);
}

}  // namespace

std::string SubjectOf(const std::string& rule, const ObjectRef& trigger, const std::string& uid) {
  return PolicyKey::OfRule(rule).Describe() + " for " +
         (trigger.resource != nullptr ? trigger.Describe() : uid);
}

void NoteDiscarded(Environment& env, const std::string& rule, const ObjectRef& trigger,
                   const std::string& uid, std::string_view why) {
  env.log.Write(telemetry::Level::kWarning,
                "an unfinished trigger is discarded, because " + std::string(why),
                {{"subject", SubjectOf(rule, trigger, uid)}});
}

TriggerQueue::TriggerQueue(Environment& env, const Parts& parts)
    : env_(env),
      parts_(parts),
      jobs_(env),
      queue_(
          env.loop(), controllers::kTriggerJobs, [this] { return !is_stopped_ && !env_.paused; },
          std::bind_front(&TriggerQueue::Reconcile, this)),
      retries_(
          env.loop(), controllers::kMostJobsOfRetries, [] { return true; },
          std::bind_front(&TriggerQueue::Retry, this)) {}

void TriggerQueue::Add(const std::string& uid, const ObjectRef& trigger, Item item) {
  Work& work = work_[uid];
  if (trigger.resource != nullptr) work.trigger = trigger;
  if (work.trigger.resource == nullptr) parts_.triggers.Find(uid, &work.trigger);
  const bool has_targets = item.rule->rule != nullptr && !item.rule->rule->generates;
  if ((has_targets || !item.request.empty()) && item.order == 0) {
    const auto now = std::chrono::duration_cast<std::chrono::microseconds>(
        std::chrono::system_clock::now().time_since_epoch());
    item.order = std::max<std::int64_t>(last_order_ + 1, now.count());
  }
  last_order_ = std::max(last_order_, item.order);
  item.serial = item.unevaluated_serial = ++last_serial_;
  item.urgency = std::min(item.urgency, UrgencyOf(uid, item));
  Revive(work, [&](const Item& failed) {
    return failed.rule == item.rule && failed.request == item.request;
  });
  Merge(work.waiting, std::move(item));
  KeepRequests(uid, work);
  Schedule(uid, work);
}

void TriggerQueue::Schedule(const std::string& uid, const Work& work) {
  const auto writes = writes_.find(uid);
  const bool is_throttled = writes != writes_.end() && writes->second > kWritesBeforeThrottling;
  if (work.trigger.resource == nullptr) return queue_.Hurry(uid, kLostTriggerDelayMilliseconds);
  queue_.Prefer(uid, UrgencyOf(work), is_throttled ? kThrottleMilliseconds : 0);
}

void TriggerQueue::RetryFailed() {
  for (const auto& [uid, work] : work_) RetryFailed(uid);
}

void TriggerQueue::RetryFailed(const std::string& uid) {
  if (const auto work = work_.find(uid); work != work_.end() && !work->second.failed.empty())
    retries_.Hurry(uid);
}

void TriggerQueue::OnRuleChanged(const std::string& id) {
  for (auto& [uid, work] : work_) {
    const auto is_affected = [&](const Item& item) { return item.rule->id == id; };
    const auto is_gone = [&](const Item& item) { return item.rule->rule == nullptr; };
    Revive(work, is_gone);
    if (std::ranges::any_of(work.waiting, is_gone)) Schedule(uid, work);
    if (std::ranges::any_of(work.failed, is_affected)) retries_.Hurry(uid);
  }
}

void TriggerQueue::Retry(const std::string& uid, const controllers::WorkQueue::Done& done) {
  const auto found = work_.find(uid);
  if (found == work_.end() || found->second.failed.empty()) return done({});
  if (!TakeTurnToRetry(uid, found->second)) return;
  Revive(found->second, [](const Item&) { return true; });
  found->second.retried = done;
  Schedule(uid, found->second);
}

void TriggerQueue::OnPauseToggled() {
  for (auto& [uid, work] : work_) KeepRequests(uid, work);
  RepeatChecks();
  queue_.Resume();
}

void TriggerQueue::Stop() {
  if (!std::exchange(is_stopped_, true)) OnPauseToggled();
}

void TriggerQueue::ForEach(const std::function<void(const ObjectRef&, const Item&)>& visit) const {
  for (const auto& [uid, work] : work_) {
    for (const std::vector<Item>* items : {&work.waiting, &work.running, &work.failed}) {
      for (const Item& item : *items) visit(work.trigger, item);
    }
  }
}

void TriggerQueue::Reconcile(const std::string& uid, const controllers::WorkQueue::Done& done) {
  Work& work = work_.at(uid);
  const std::uint64_t now = uv_now(env_.loop());
  const Trigger* known = parts_.triggers.Find(uid, &work.trigger);
  // The work for a lost trigger waits after a recent failure, because the failed trigger may be
  // about to take its objects over.
  if (work.trigger.resource == nullptr && now < last_failure_ + 2 * kLostTriggerDelayMilliseconds)
    return done({true});
  const Turn turn = TakeTurn(uid, work);
  if (turn == Turn::kNone) return;
  if (work.trigger.resource != nullptr) {
    if (const ResourcePtr served = env_.client.resources()->Served(*work.trigger.resource)) {
      work.trigger.resource = served;
      work.unserved_since_milliseconds.reset();
    } else if (!work.unserved_since_milliseconds) {
      work.unserved_since_milliseconds = now;
    }
  }
  auto run = std::make_shared<TriggerJob>(TriggerJob{.view = env_.view,
                                                     .uid = uid,
                                                     .trigger = work.trigger,
                                                     .source_clock = parts_.generated.clock(),
                                                     .is_deleted = work.is_deleted});
  std::vector<Item> items = std::exchange(work.waiting, {});
  // Rules run in the order of their policy, and each rule's requests in the order of their arrival.
  std::ranges::stable_sort(items, {}, [](const Item& item) {
    return std::tuple(item.rule->rule, item.request.empty(), item.order);
  });
  for (Item& item : items) {
    if (turn == Turn::kClusterRules && !TenantOf(item).empty()) {
      work.waiting.push_back(std::move(item));
      continue;
    }
    const ActiveRule& active = *item.rule;
    const bool went_with_its_kind =
        now - work.unserved_since_milliseconds.value_or(now) > kLongestUnservedMilliseconds &&
        item.request.empty() && parts_.states.Of({active.id, uid}).objects.empty();
    if (active.rule == nullptr && (item.failures.since || !item.request.empty())) {
      LeaveToSuccessor({active.id, uid}, work.trigger, item.request,
                       [this, left = item]() mutable { Release(left); });
      continue;
    }
    if (active.rule == nullptr || went_with_its_kind ||
        (active.is_sweep_done && item.causes == kExisting)) {
      if (went_with_its_kind)
        NoteDiscarded(env_, active.id, work.trigger, uid, "its kind is not served");
      Release(item);
      continue;
    }
    const Owner owner{active.id, uid};
    if (!parts_.states.Of(owner).objects.empty()) parts_.store.AcceptOffer(owner);
    RuleTask task = TaskFor(uid, item, known);
    const bool awaits_offer = task.is_request_inherited && task.state.objects.empty() &&
                              !parts_.store.Offer(owner, task.state.request);
    // A synchronized rule runs at most once in a job, because its task has a copy of the state,
    // which an earlier run in the same job would outdate.
    const bool awaits_run =
        active.rule->synchronizes && !run->tasks.empty() && run->tasks.back().rule == active.rule;
    // A recorded update, a deleted trigger's last state and the journal's note of an unfinished run
    // are each used only once, so the generated objects must be known first.
    const bool is_used_once = !task.update.empty() || !task.migration.last_state.empty() ||
                              (task.Has(kUnfinished) && !item.kept_key.empty());
    const bool awaits_objects =
        is_used_once && (!parts_.generated.is_synced() || active.followed_since == 0);
    if (awaits_offer || awaits_run || awaits_objects || parts_.store.IsSavingMarks(owner)) {
      run->has_postponed = run->has_postponed || !awaits_run;
      // Clearing `serial` stops deletions from waiting for this postponed item. They wait for a
      // write that is under way, but not for a journal that keeps failing. Nor do they wait for an
      // item that is stuck behind one that has already had its first run, because that earlier item
      // may itself be a waiting deletion.
      if (awaits_run ? work.running.back().serial == 0 : !parts_.store.IsSaving(owner))
        item.serial = 0;
      if (awaits_run && work.running.back().IsWaiting()) item.unevaluated_serial = 0;
      work.waiting.push_back(std::move(item));
      continue;
    }
    item.awaits_jobs = false;
    run->tasks.push_back(std::move(task));
    ResourcePtr& version = run->versions.emplace_back();
    for (const auto& [path, resource] : active.resources) {
      if (work.trigger.resource != nullptr && resource->name() == work.trigger.resource->name())
        version = resource;
    }
    work.running.push_back(std::move(item));
  }
  ++running_;
  work.is_running = true;
  jobs_.Run(
      [run, writer = jobs_.LeaderWriter(Controller::kGenerate)](Environment& env) {
        run->ExecuteAll(env, writer);
        return run;
      },
      [this, done](const std::shared_ptr<TriggerJob>& ran) { OnRunEnded(*ran, done); });
}

void TriggerQueue::OnRunEnded(const TriggerJob& run, const controllers::WorkQueue::Done& done) {
  --running_;
  Work& work = work_.at(run.uid);
  work.is_running = false;
  if (work.retried) std::exchange(work.retried, nullptr)({});
  bool retries = run.has_postponed;
  const bool was_revocation =
      std::ranges::count(work.running, controllers::Urgency::kRevocation, &Item::urgency) != 0;
  std::size_t number = 0;
  for (Item& item : std::exchange(work.running, {})) {
    const RuleTask& task = run.tasks[number];
    const RuleOutcome& outcome = run.outcomes[number];
    if (outcome.unpairs && !outcome.has_trigger() && task.request.empty())
      NoteLostTrigger(*item.rule, run.uid);
    Learn(run, task, outcome);
    NoteWaits(task, outcome, item);
    if (outcome.unwritten) item.unwritten = *outcome.unwritten;
    if (HasEvaluated(outcome, item.failures)) item.unevaluated_serial = 0;
    // A conflict or a lost response is routine, so the item keeps its urgency for this many
    // retries, and deletions go on waiting for it.
    constexpr unsigned kRetriesInTurn = 3;
    const bool is_retried_soon = outcome.is_repeated() && !outcome.awaits_triggers() &&
                                 item.failures.outages < kRetriesInTurn;
    if (!is_retried_soon) EndTurn(item);
    if (outcome.checked_source != 0) item.rule->checked_source = outcome.checked_source;
    // An object that this trigger wants may have lost its own trigger during the run, so the rule
    // runs again.
    if (!outcome.contested.empty() && task.lost_triggers != item.rule->lost_triggers)
      Add(run.uid, run.trigger, {item.rule, kResync});
    // The rule has taken objects over with a request that it borrowed from another rule. That
    // request is now its own, so it runs again to take over the objects of any other rules that it
    // replaces.
    if (task.is_request_inherited && outcome.has_taken_over)
      Add(run.uid, run.trigger, {item.rule, kInherits});
    // An heir that was deleted during the run has missed the object that must go with it.
    for (const auto& [object, heir] : outcome.handed_over) {
      if (IsShownAsDeleted(heir))
        Add(heir, task.facts.at(object).heir->trigger, {item.rule, kTriggerChanged});
    }
    if (!outcome.why_discarded.empty()) {
      NoteDiscarded(env_, item.rule->id, run.trigger, run.uid, outcome.why_discarded);
      Release(item);
    } else if (outcome.is_done() || (outcome.progress == RuleOutcome::Progress::kOnlyWritesRemain &&
                                     !task.request.empty())) {
      OnSuccess(run, number, item, work);
    } else if (OnUnfinished(run, number, item, work)) {
      retries = true;
      Merge(work.waiting, std::move(item));
    }
    ++number;
  }
  KeepRequests(run.uid, work);
  const bool is_throttled = !work.waiting.empty() && writes_[run.uid] > kWritesBeforeThrottling;
  if (!work.waiting.empty()) queue_.Add(run.uid);
  // Work that only waits for other jobs gets this long delay, which ResumeDeletions ends early.
  constexpr std::uint64_t kWhileJobsAreAwaitedMilliseconds = 60'000;
  const auto only_awaits_jobs = [](const Item& item) {
    return item.awaits_jobs && item.serial == 0;
  };
  std::uint64_t delay = is_throttled ? kThrottleMilliseconds : 0;
  if (std::ranges::all_of(work.waiting, only_awaits_jobs)) delay = kWhileJobsAreAwaitedMilliseconds;
  done({retries || is_throttled, delay, UrgencyOf(work)});
  if (work.waiting.empty() && work.failed.empty()) work_.erase(run.uid);
  // The next job of a revocation is queued before the backlog can take the free jobs.
  if (was_revocation) AdvanceSearches();
}

void TriggerQueue::Learn(const TriggerJob& run, const RuleTask& task, const RuleOutcome& outcome) {
  const TriggerRule& rule = *task.rule;
  const Owner owner{rule.id, run.uid};
  if (outcome.has_written) ++writes_[run.uid];
  parts_.held.Learn(owner, outcome);
  if (!rule.generates) parts_.held.LearnTargets(rule.id, outcome);
  for (const auto& [id, record] : *parts_.removed_rules) {
    if (!outcome.exception.empty() && !parts_.states.Of({id, run.uid}).objects.empty())
      parts_.states.Edit({id, run.uid}).excepted_successors.insert(rule.id);
  }
  if (!rule.synchronizes) return;
  for (const Predecessor& one : task.without_request) {
    if (outcome.likely_objects)
      parts_.states.Edit({one.rule, run.uid}).likely_wanted_by[rule.id] = *outcome.likely_objects;
  }
  parts_.generated.Learn(owner, outcome);
  parts_.generated.LearnContested(owner, task, outcome);
  parts_.store.SetMarks(owner, MarksAfter(parts_.states.Of(owner), task, outcome, *run.view));
  for (const Downstream& object : outcome.objects) {
    if (object.synced.is_known() && task.state.marks.held_updates.contains(object.uid))
      parts_.store.EndHold(object.uid);
  }
  for (const auto& [uid, heir] : outcome.passing_holds) {
    parts_.states.Edit({rule.id, heir}).passing_holds.insert(uid);
    parts_.store.CopyHold(owner, {rule.id, heir}, uid);
  }
  if (outcome.unpairs) {
    parts_.generated.Unpair(owner);
  } else if (outcome.has_trigger()) {
    parts_.generated.Pair(owner, task.state.objects);
  }
  for (const SourceRef& source : outcome.sources)
    parts_.generated.Depend(owner, source, run.source_clock);
  const bool names_all_obsolete = outcome.progress != RuleOutcome::Progress::kCutShort &&
                                  !outcome.is_repeated() && task.request.empty();
  parts_.grace_periods.Learn(*rule.policy, owner, outcome, names_all_obsolete);
  if (!task.is_request_inherited) return;
  const auto withdraw = [&store = parts_.store, owner] { store.WithdrawOffer(owner); };
  // A trigger that shares an object with another trigger stores the borrowed request too, because
  // it needs the request to inherit that object later.
  const bool shares_object = task.replaces_predecessor && !outcome.contested.empty();
  if (outcome.has_taken_over || shares_object)
    return parts_.store.SetRequest(owner, task.state.request, withdraw);
  if (outcome.is_done() && outcome.objects.empty()) withdraw();
}

void TriggerQueue::OnSuccess(const TriggerJob& run, std::size_t number, Item& item, Work& work) {
  const TriggerRule& rule = *run.tasks[number].rule;
  const RuleOutcome& outcome = run.outcomes[number];
  if (item.failures.quick_retries_exhausted && item.request.empty() && !outcome.has_trigger() &&
      !outcome.has_written)
    NoteDiscarded(env_, rule.id, run.trigger, run.uid, "its object is gone");
  if (outcome.has_listed && !rule.reads_trigger && item.rule->rule != nullptr &&
      item.rule->rule->digest == rule.digest)
    item.rule->is_sweep_done = true;
  ReportOutcome(*env_.events, parts_.reports,
                {run.view->catalog, run.trigger, run.uid, run.tasks[number], outcome,
                 item.failures.attempts != 0});
  if (outcome.is_update && !outcome.matched && rule.deletes_on_record) {
    // The update request alone cannot show that the trigger's objects are obsolete, so the rule
    // runs again for the trigger as it is in the cluster.
    item.causes = kUpdateRecorded;
    item.urgency = UrgencyOf(run.uid, item);
    return Merge(work.waiting, std::move(item));
  }
  if (run.tasks[number].request.empty() || !outcome.matched) return Release(item);
  // Drop the rule's older failed requests, because retrying one would undo this request. A generate
  // rule without `synchronize` keeps them.
  std::erase_if(work.failed, [&](Item& older) {
    if (older.rule != item.rule || older.request.empty() || older.order > item.order ||
        (rule.generates && !rule.synchronizes) || IsEarlierWrite(item.request, older.request))
      return false;
    Release(older);
    return true;
  });
  const std::string origin = StoredRequestOf(item.request, rule);
  if (origin.empty() || run.uid.empty()) return Release(item);
  // Run the rule again, because the trigger may have changed since the request. That run also
  // repeats a refused write. Repeating the request itself would bring back what a later request
  // deletes.
  const unsigned repeated = outcome.is_done() ? 0U : kUpdated | kUnfinished;
  Item again{.rule = item.rule, .causes = kResync | repeated, .settled_causes = repeated};
  again.unwritten = item.unwritten;  // Deletions go on waiting for these writes.
  Add(run.uid, run.trigger, std::move(again));
  parts_.store.SetRequest({rule.id, run.uid}, origin,
                          [this, handled = item]() mutable { Release(handled); });
}

bool TriggerQueue::OnUnfinished(const TriggerJob& run, std::size_t number, Item& item, Work& work) {
  const RuleTask& task = run.tasks[number];
  const TriggerRule& rule = *task.rule;
  const RuleOutcome& outcome = run.outcomes[number];
  const bool is_transient = outcome.is_repeated();
  if (!rule.generates) {
    std::set<std::string> finished;
    for (const Downstream& target : item.objects) finished.insert(target.uid);
    for (const Downstream& target : outcome.objects) {
      if (finished.insert(target.uid).second) item.objects.push_back(target);
    }
  } else if (!is_transient) {
    // The rule cannot restore these deleted objects now. So an object that later has such a name
    // does not count as a direct replacement.
    for (Downstream& former : item.objects) {
      former.is_confirmed = false;
      if (outcome.vanished.contains(former.uid)) former.uid.clear();
    }
  }
  // Some objects may exist although the run has failed. The request is therefore stored now,
  // because a rule that later replaces this one needs it to take them over.
  const bool may_have_written =
      outcome.has_written || !outcome.maybe_created.empty() || !outcome.maybe_updated.empty();
  if (may_have_written && !run.uid.empty() && DependsOnRequest(rule)) {
    const std::string origin = StoredRequestOf(task.request, rule);
    if (!origin.empty()) parts_.store.SetRequest({rule.id, run.uid}, origin, [] {});
  }
  if ((outcome.retry_causes & kUnfinished) != 0) NoteUnfinished(run.uid, run.trigger, item);
  item.causes |= outcome.retry_causes;
  if (outcome.progress == RuleOutcome::Progress::kOnlyWritesRemain)
    item.settled_causes = item.causes;
  if (is_transient && !outcome.awaits_triggers() && !task.quick_retries_exhausted &&
      run.trigger.resource != nullptr && task.lost_triggers != nullptr)
    last_failure_ = uv_now(env_.loop());
  if (outcome.has_written || IsNews(outcome, item))
    ReportOutcome(*env_.events, parts_.reports,
                  {run.view->catalog, run.trigger, run.uid, task, outcome});
  if (item.rule->rule == nullptr || (env_.paused && is_transient)) return true;
  if (!outcome.predecessor.empty()) item.predecessor = outcome.predecessor;
  if (!outcome.awaits_triggers()) return OnFailure(run, number, item, work);
  if (outcome.awaits_older_triggers()) {
    AwaitHeirs(task, outcome, item);
  } else {
    item.awaits_jobs = true;
    item.is_searched = false;  // it has been evaluated
  }
  return true;
}

bool TriggerQueue::OnFailure(const TriggerJob& run, std::size_t number, Item& item, Work& work) {
  constexpr unsigned kLoggedOutage = 3;  // one conflict is routine
  const RuleTask& task = run.tasks[number];
  const TriggerRule& rule = *task.rule;
  const RuleOutcome& outcome = run.outcomes[number];
  const base::Error problem = outcome.Problem();
  const bool is_transient = outcome.is_repeated();
  const bool is_news = IsNews(outcome, item);
  // A run that only waits for a write to the journal has shown that it wants the object, so a
  // search does not count it as an error.
  const bool only_waits =
      outcome.wants_takeover && is_transient && !item.failures.quick_retries_exhausted;
  item.errors_in_search = only_waits ? 0 : item.errors_in_search + 1;
  // Two cases cut the quick retries short: a rule that fails very often, and a recorded update with
  // a lasting error. Retrying each update of a failing trigger would let the journal fill up.
  const bool is_crowded =
      ++errors_[rule.id] > kErrorsBeforeCrowding || (!task.update.empty() && !is_transient);
  const std::optional<std::uint64_t> delay =
      item.failures.Add(problem.code, is_crowded, uv_now(env_.loop()));
  if (!is_transient || item.failures.outages >= kLoggedOutage) item.problem = problem.message;
  if (is_news || (is_transient && item.failures.outages == kLoggedOutage)) {
    env_.Fail(ControllerOf(rule), SubjectOf(rule.id, run.trigger, run.uid), problem);
    env_.policy_metrics.Count(*rule.policy, 0, 1);
  }
  // A new cause that arrived during the run is tried at once.
  const auto is_newer = [&](const Item& other) {
    return other.rule == item.rule && other.request == item.request;
  };
  if (!delay || std::ranges::any_of(work.waiting, is_newer)) return true;
  SetAside(run.uid, work, std::move(item), *delay);
  return false;
}

void TriggerQueue::SetAside(const std::string& uid, Work& work, Item item, std::uint64_t delay) {
  const TriggerRule& rule = *item.rule->rule;
  // This recorded update replaces earlier failed ones, because it draws new random values just as
  // they would.
  std::erase_if(work.failed, [&](Item& older) {
    const bool is_replaced = older.rule == item.rule && older.order < item.order &&
                             (older.causes & item.causes & kUpdateRecorded) != 0;
    if (is_replaced) Release(older);
    return is_replaced;
  });
  if (rule.synchronizes && item.request.empty()) {
    // The item needs no journal entry, because every leader runs a synchronized rule for all its
    // triggers.
    item.is_kept = std::make_shared<bool>(true);
  } else if (!Keep(uid, work.trigger, item) && !item.request.empty()) {
    // The failed request must not take the journal's room for new requests, so from now on it is
    // only in memory.
    if (item.done) jobs_.OnLoop(std::exchange(item.done, nullptr))();
    if (unkept_bytes_ + item.request.size() > kMaxUnkeptBytes) {
      env_.Fail(ControllerOf(rule), "the lost trigger of " + SubjectOf(rule.id, work.trigger, uid),
                {base::ErrorCode::kUnsupported, "too many requests have failed"});
      ++env_.counters(ControllerOf(rule)).dropped;
      return;
    }
    unkept_bytes_ += item.unkept_bytes = item.request.size();
  }
  EndTurn(item);
  // A rule that is crowded with lasting errors gets too few attempts to reach HasEvaluated.
  if (item.failures.outages == 0) item.unevaluated_serial = 0;
  work.failed.push_back(std::move(item));
  retries_.Add(uid, delay);
}

void TriggerQueue::Tidy() {
  writes_.clear();
  errors_.clear();
  // Check deleted triggers again: their generated objects may be gone by now, or a recorded update
  // may have come late.
  for (auto next = work_.begin(); env_.paused && next != work_.end();)
    ForgetDeleted(std::string((next++)->first));
}

}  // namespace portcullis::background

#include "background/triggers/leader/trigger_queue.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <tuple>
#include <utility>

#include "background/triggers/journal/stored_request.h"
#include "background/triggers/leader/outcome_reports.h"
#include "background/triggers/run/rule_run.h"
#include "controllers/job_shares.h"

namespace portcullis::background {
namespace {

// A trigger is throttled once more than this many runs have written for it since the last Tidy(),
// because another controller may keep changing a generated object, or rules may trigger each other.
constexpr unsigned kWritesBeforeThrottling = 20;
constexpr std::uint64_t kThrottleMilliseconds = 3000;
// A rule with more errors than this in a minute gets few or no quick retries, because they would
// hold up other rules.
constexpr unsigned kErrorsBeforeCrowding = 600;
constexpr std::size_t kMaxUnkeptBytes = std::size_t{8} << 20;
// A trigger's work is dropped once its kind has not been served for this long, unless it has a
// recorded request. The work is not dropped at once, because discovery lacks CRDs while an API
// server starts.
constexpr std::uint64_t kLongestUnservedMilliseconds = 600'000;

// Returns the text by which log messages name the rule's policy and the trigger.
std::string SubjectOf(const std::string& rule, const ObjectRef& trigger, const std::string& uid) {
  return PolicyKey::OfRule(rule).Describe() + " for " +
         (trigger.resource != nullptr ? trigger.Describe() : uid);
}

bool IsOfTenant(const WorkItem& item) { return !item.Tenant().empty(); }
bool AwaitsJournal(const WorkItem& item) { return item.awaits_journal && *item.awaits_journal; }

}  // namespace

void NoteDiscarded(Environment& env, const std::string& rule, const ObjectRef& trigger,
                   const std::string& uid, std::string_view why) {
  env.log.Write(telemetry::Level::kWarning,
                "an unfinished trigger is discarded, because " + std::string(why),
                {{"subject", SubjectOf(rule, trigger, uid)}});
}

controllers::Urgency TriggerQueue::Work::urgency() const {
  controllers::Urgency out = controllers::Urgency::kBacklog;
  for (const WorkItem& item : waiting) out = std::min(out, item.urgency);
  return out;
}

TriggerQueue::TriggerQueue(Environment& env, Parts parts)
    : env_(env),
      parts_(std::move(parts)),
      jobs_(env),
      queue_(
          env.loop(), controllers::kTriggerJobs, [this] { return !is_stopped_ && !env_.paused; },
          std::bind_front(&TriggerQueue::Reconcile, this)),
      retries_(
          env.loop(), controllers::kMostJobsOfRetries, [] { return true; },
          std::bind_front(&TriggerQueue::Retry, this)) {}

void TriggerQueue::Add(const std::string& uid, const ObjectRef& trigger, WorkItem item) {
  Work& work = work_[uid];
  work.trigger = trigger;
  const bool has_targets = item.rule->rule != nullptr && !item.rule->rule->generates;
  if ((has_targets || !item.request.empty()) && item.order == 0) {
    const std::chrono::microseconds now = env_.client.Now().time_since_epoch();
    item.order = std::max<std::int64_t>(last_order_ + 1, now.count());
  }
  last_order_ = std::max(last_order_, item.order);
  item.serial = ++last_serial_;
  Revive(work, [&](const WorkItem& failed) { return failed.IsLike(item); });
  MergeItem(work.waiting, std::move(item));
  KeepRequests(uid, work);
  Schedule(uid, work);
}

void TriggerQueue::Revive(Work& work, const std::function<bool(const WorkItem&)>& which) {
  for (WorkItem& item : std::exchange(work.failed, {})) {
    if (!which(item)) {
      work.failed.push_back(std::move(item));
      continue;
    }
    unkept_bytes_ -= std::exchange(item.unkept_bytes, 0);
    MergeItem(work.waiting, std::move(item));
  }
}

bool TriggerQueue::IsThrottled(const std::string& uid, const Work& work) const {
  // A request that is kept, but has not failed, has piled up during a pause or a shutdown.
  const auto has_piled_up = [](const WorkItem& item) {
    return !item.request.empty() && !item.failures.since &&
           (item.skips_throttle || !item.kept_key.empty());
  };
  const auto writes = writes_.find(uid);
  return writes != writes_.end() && writes->second > kWritesBeforeThrottling &&
         std::ranges::none_of(work.waiting, has_piled_up);
}

void TriggerQueue::Schedule(const std::string& uid, const Work& work) {
  queue_.Prefer(uid, work.urgency(), IsThrottled(uid, work) ? kThrottleMilliseconds : 0);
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
    const auto is_affected = [&](const WorkItem& item) { return item.rule->id == id; };
    const auto is_gone = [&](const WorkItem& item) { return item.rule->rule == nullptr; };
    Revive(work, is_gone);
    if (std::ranges::any_of(work.waiting, is_gone)) Schedule(uid, work);
    if (std::ranges::any_of(work.failed, is_affected)) retries_.Hurry(uid);
  }
}

// Without this, the queue would keep every object that comes and goes during a pause.
void TriggerQueue::OnDeleted(const std::string& uid) {
  const auto found = work_.find(uid);
  if (found == work_.end()) return;
  Work& work = found->second;
  work.is_deleted = true;
  if (work.is_running) return RetryFailed(uid);
  for (std::vector<WorkItem>* items : {&work.waiting, &work.failed}) {
    std::erase_if(*items, [&](WorkItem& item) {
      const TriggerRule* rule = item.rule->rule;
      // A request that triggers a rule once must run although its object is gone.
      if (!item.request.empty() && (rule == nullptr || !FollowsStoredTrigger(*rule, item.request)))
        return false;
      if (item.failures.quick_retries_exhausted)
        NoteDiscarded(env_, item.rule->id, work.trigger, uid, "its object is gone");
      Release(item);
      return true;
    });
  }
  RetryFailed(uid);
  if (!work.waiting.empty()) return;
  queue_.Remove(uid);
  if (work.retried) std::exchange(work.retried, nullptr)({});
  if (!work.failed.empty()) return;
  retries_.Remove(uid);
  work_.erase(found);
}

void TriggerQueue::Retry(const std::string& uid, const Done& done) {
  const auto found = work_.find(uid);
  if (found == work_.end() || found->second.failed.empty()) return done({});
  Work& work = found->second;
  if (const std::string tenant = work.failed.front().Tenant();
      std::ranges::all_of(work.failed, IsOfTenant) && !retries_.ClaimForTenant(uid, tenant))
    return retries_.WaitForTenant(uid, tenant);
  Revive(work, [](const WorkItem&) { return true; });
  work.retried = done;
  Schedule(uid, work);
}

void TriggerQueue::OnPauseToggled() {
  for (auto& [uid, work] : work_) KeepRequests(uid, work);
  queue_.Resume();
}

void TriggerQueue::Stop() {
  if (!std::exchange(is_stopped_, true)) OnPauseToggled();
}

TriggerQueue::State TriggerQueue::StateOf(const Owner& owner) const {
  const auto found = work_.find(owner.trigger_uid);
  if (found == work_.end()) return State::kIdle;
  const Work& work = found->second;
  const auto is_of_rule = [&](const WorkItem& item) { return item.rule->id == owner.rule; };
  const auto is_untried = [&](const WorkItem& item) {
    return is_of_rule(item) && !item.is_evaluated;
  };
  if (std::ranges::any_of(work.running, is_of_rule)) return State::kRunning;
  if (std::ranges::any_of(work.waiting, is_untried)) return State::kWaiting;
  return std::ranges::any_of(work.waiting, is_of_rule) ||
                 std::ranges::any_of(work.failed, is_of_rule)
             ? State::kFailed
             : State::kIdle;
}

void TriggerQueue::ForEach(
    const std::function<void(const ObjectRef&, const WorkItem&)>& visit) const {
  for (const auto& [uid, work] : work_) {
    for (const std::vector<WorkItem>* items : {&work.waiting, &work.running, &work.failed}) {
      for (const WorkItem& item : *items) visit(work.trigger, item);
    }
  }
}

bool TriggerQueue::DropIfObsolete(const std::string& uid, const Work& work, WorkItem& item) {
  const ActiveRule& active = *item.rule;
  const std::uint64_t now = uv_now(env_.loop());
  const bool went_with_its_kind =
      item.request.empty() &&
      now - work.unserved_since_milliseconds.value_or(now) > kLongestUnservedMilliseconds;
  if (active.rule == nullptr) {
    if (item.failures.since || !item.request.empty()) {
      jobs_.OnLoop([this, uid, trigger = work.trigger, left = item] {
        parts_.pass_on(left.rule->id, uid, trigger, left.request,
                       [this, ended = left]() mutable { Release(ended); });
      })();
      return true;
    }
  } else if (went_with_its_kind) {
    NoteDiscarded(env_, active.id, work.trigger, uid, "its kind is not served");
  } else if (!active.is_pass_done || item.causes != kExisting) {
    return false;
  }
  Release(item);
  return true;
}

RuleTask TriggerQueue::TaskFor(const std::string& uid, const WorkItem& item) const {
  RuleTask task{.rule = item.rule->rule,
                .causes = item.causes,
                .request = item.request,
                .queued_at = item.order / 1'000'000,
                .has_quick_retry = item.failures.HasQuickRetry(),
                .checks_policy = item.checks_policy && item.serial > item.rule->checked_serial,
                .mutated = item.mutated};
  if (!item.former.empty()) task.former = item.former.front();
  if (item.failures.attempts != 0 || !item.kept_key.empty()) task.overdue_since = task.queued_at;
  parts_.prepare(uid, task);
  return task;
}

void TriggerQueue::Reconcile(const std::string& uid, const Done& done) {
  Work& work = work_.at(uid);
  // Namespaced rules may use only a few of the jobs.
  const auto of_tenant = std::ranges::find_if(work.waiting, IsOfTenant);
  const bool has_tenants_turn =
      of_tenant == work.waiting.end() || queue_.ClaimForTenant(uid, of_tenant->Tenant());
  if (!has_tenants_turn && std::ranges::all_of(work.waiting, IsOfTenant))
    return queue_.WaitForTenant(uid, of_tenant->Tenant());
  if (const ResourcePtr served = env_.client.resources()->Served(*work.trigger.resource)) {
    work.trigger.resource = served;
    work.unserved_since_milliseconds.reset();
  } else if (!work.unserved_since_milliseconds) {
    work.unserved_since_milliseconds = uv_now(env_.loop());
  }
  auto job =
      std::make_shared<TriggerJob>(TriggerJob{env_.view, uid, work.trigger, work.is_deleted});
  std::vector<WorkItem> items = std::exchange(work.waiting, {});
  // Rules run in the order of their policy, and each rule's requests in the order of their arrival.
  std::ranges::stable_sort(items, {}, [](const WorkItem& item) {
    return std::tuple(item.rule->rule, item.request.empty(), item.order);
  });
  for (WorkItem& item : items) {
    if (DropIfObsolete(uid, work, item)) continue;
    const ActiveRule& active = *item.rule;
    // A synchronized rule runs at most once in a job, because its task has the last run's result.
    const bool awaits_run =
        active.rule->synchronizes && !job->tasks.empty() && job->tasks.back().rule == active.rule;
    if (awaits_run || AwaitsJournal(item) || (!has_tenants_turn && IsOfTenant(item))) {
      work.waiting.push_back(std::move(item));
      continue;
    }
    job->tasks.push_back(TaskFor(uid, item));
    ResourcePtr& version = job->versions.emplace_back();
    for (const auto& [path, resource] : active.resources) {
      if (resource->name() == work.trigger.resource->name()) version = resource;
    }
    work.running.push_back(std::move(item));
  }
  ++running_;
  work.is_running = true;
  jobs_.Run(
      [job, writer = jobs_.LeaderWriter(Controller::kGenerate)](Environment& env) {
        job->ExecuteAll(env, writer);
        return job;
      },
      [this, serial = last_serial_, done](const std::shared_ptr<TriggerJob>& ran) {
        OnRunEnded(*ran, serial, done);
      });
}

void TriggerQueue::OnRunEnded(const TriggerJob& job, std::uint64_t serial, const Done& done) {
  --running_;
  Work& work = work_.at(job.uid);
  if (work.retried) std::exchange(work.retried, nullptr)({});
  bool retries = false;
  std::size_t number = 0;
  for (WorkItem& item : std::exchange(work.running, {})) {
    const RuleOutcome& outcome = job.outcomes[number];
    if (!outcome.written.empty()) ++writes_[job.uid];
    if (outcome.has_checked_policy) item.rule->checked_serial = serial;
    item.is_evaluated = item.is_evaluated || outcome.sync;
    if (outcome.sync && !outcome.is_repeated() && !item.request.empty()) EndRequest(job.uid, item);
    // A conflict or a lost response is routine, so the item keeps its urgency for a few retries.
    constexpr unsigned kRetriesInTurn = 3;
    if (outcome.error && !(outcome.is_repeated() && item.failures.outages < kRetriesInTurn))
      item.urgency = controllers::Urgency::kBacklog;
    if (!outcome.why_discarded.empty()) {
      NoteDiscarded(env_, item.rule->id, job.trigger, job.uid, outcome.why_discarded);
      Release(item);
    } else if (outcome.awaits_journal) {
      item.is_evaluated = false;
      item.awaits_journal = std::make_shared<bool>(true);
      parts_.store.WhenSaved(job.uid, [this, uid = job.uid, awaits = item.awaits_journal] {
        *awaits = false;
        if (work_.contains(uid)) queue_.Hurry(uid);
      });
      MergeItem(work.waiting, std::move(item));
    } else if (!outcome.error) {
      OnSuccess(job, number, item, work);
    } else if (OnFailure(job, number, item, work)) {
      retries = true;
      MergeItem(work.waiting, std::move(item));
    }
    ++number;
  }
  parts_.store.Flush();
  for (number = 0; number < job.tasks.size(); ++number)
    parts_.learn(job, job.tasks[number], job.outcomes[number]);
  work.is_running = false;
  KeepRequests(job.uid, work);
  const bool is_throttled = !work.waiting.empty() && IsThrottled(job.uid, work);
  retries = retries || (!work.waiting.empty() && std::ranges::all_of(work.waiting, AwaitsJournal));
  if (!work.waiting.empty()) queue_.Add(job.uid);
  done({retries || is_throttled, is_throttled ? kThrottleMilliseconds : 0, work.urgency()});
  if (work.waiting.empty() && work.failed.empty() && !queue_.Has(job.uid)) work_.erase(job.uid);
}

// What remains of the item is to bring the objects in line with the stored trigger. Repeating the
// request instead could undo a later one.
void TriggerQueue::EndRequest(const std::string& uid, WorkItem& item) {
  WorkItem handled{.rule = item.rule,
                   .done = std::exchange(item.done, nullptr),
                   .kept_key = std::exchange(item.kept_key, {})};
  item.request.clear();
  item.order = 0;
  item.is_kept = nullptr;
  item.causes |= kResync;
  parts_.store.WhenSaved(uid, [this, handled]() mutable { Release(handled); });
}

void TriggerQueue::OnSuccess(const TriggerJob& job, std::size_t number, WorkItem& item,
                             Work& work) {
  const RuleTask& task = job.tasks[number];
  const TriggerRule& rule = *task.rule;
  const RuleOutcome& outcome = job.outcomes[number];
  if (item.failures.quick_retries_exhausted && outcome.is_trigger_gone)
    NoteDiscarded(env_, rule.id, job.trigger, job.uid, "its object is gone");
  if (outcome.has_listed && !rule.reads_trigger && item.rule->rule != nullptr &&
      item.rule->rule->digest == rule.digest)
    item.rule->is_pass_done = true;
  ReportOutcome(
      *env_.events, parts_.reports,
      {job.view->catalog, job.trigger, job.uid, task, outcome, item.failures.attempts != 0});
  // A mutate-existing rule drops its older failed requests, because retrying one would undo this.
  std::erase_if(work.failed, [&](WorkItem& older) {
    if (rule.generates || item.request.empty() || !outcome.matched || older.rule != item.rule ||
        older.request.empty() || older.order > item.order ||
        IsEarlierWrite(item.request, older.request))
      return false;
    Release(older);
    return true;
  });
  Release(item);
  if (task.former) item.former.erase(item.former.begin());
  if (outcome.runs_again || !item.former.empty())
    MergeItem(work.waiting, {.rule = item.rule, .causes = kResync, .former = item.former});
}

bool TriggerQueue::OnFailure(const TriggerJob& job, std::size_t number, WorkItem& item,
                             Work& work) {
  constexpr unsigned kLoggedOutage = 3;  // one conflict is routine
  const RuleTask& task = job.tasks[number];
  const TriggerRule& rule = *task.rule;
  const RuleOutcome& outcome = job.outcomes[number];
  const base::Error& problem = *outcome.error;
  const bool is_transient = outcome.is_repeated();
  const bool is_news = !is_transient && item.problem != problem.message;
  for (const Target& target : outcome.targets) item.mutated.insert(target.uid);
  // The next attempt asks for the objects of the next holder.
  if (task.former) std::rotate(item.former.begin(), item.former.begin() + 1, item.former.end());
  if (!outcome.written.empty() || is_news)
    ReportOutcome(*env_.events, parts_.reports,
                  {job.view->catalog, job.trigger, job.uid, task, outcome});
  if (item.rule->rule == nullptr || (env_.paused && is_transient)) return true;

  const bool is_crowded = ++errors_[rule.id] > kErrorsBeforeCrowding;
  const std::optional<std::uint64_t> delay =
      item.failures.Add(problem.code, is_crowded, uv_now(env_.loop()));
  if (!is_transient || item.failures.outages >= kLoggedOutage) {
    item.problem = problem.message;
    item.command = outcome.sync ? outcome.sync->hand_over_command : "";
  }
  if (is_news || (is_transient && item.failures.outages == kLoggedOutage)) {
    env_.Fail(ControllerOf(rule), SubjectOf(rule.id, job.trigger, job.uid), problem);
    env_.policy_metrics.Count(*rule.policy, 0, 1);
  }
  // A new cause that arrived during the run is tried at once.
  const auto is_newer = [&](const WorkItem& other) { return other.IsLike(item); };
  if (!delay || std::ranges::any_of(work.waiting, is_newer)) return true;
  SetAside(job.uid, work, std::move(item), *delay);
  return false;
}

void TriggerQueue::SetAside(const std::string& uid, Work& work, WorkItem item,
                            std::uint64_t delay) {
  const TriggerRule& rule = *item.rule->rule;
  if (rule.synchronizes && item.request.empty()) {
    // The item needs no journal entry once it has been evaluated, because every leader runs a
    // synchronized rule for all triggers that it serves.
    item.is_kept = std::make_shared<bool>(item.is_evaluated);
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
  item.urgency = controllers::Urgency::kBacklog;
  item.is_poll = false;
  MergeItem(work.failed, std::move(item));
  retries_.Add(uid, delay);
}

bool TriggerQueue::Keep(const std::string& uid, const ObjectRef& trigger, WorkItem& item) {
  const KeptTrigger entry{
      item.rule->id, item.rule->policy_uid, uid,        trigger,
      item.causes,   item.request,          item.order, {item.mutated.begin(), item.mutated.end()}};
  const auto is_kept = std::make_shared<bool>(false);
  if (!parts_.kept.Keep(entry, [is_kept, done = item.done] {
        *is_kept = true;
        if (done) done();
      }))
    return false;
  item.done = nullptr;
  item.is_kept = is_kept;
  item.kept_key = entry.Key();
  return true;
}

// During a pause or shutdown, stores the accepted requests as kept work. Later, the API server
// would no longer have the history that shows that it accepted them.
void TriggerQueue::KeepRequests(const std::string& uid, Work& work) {
  if (!env_.paused && !is_stopped_) return;
  for (WorkItem& item : work.waiting) {
    if (item.done) Keep(uid, work.trigger, item);
  }
}

void TriggerQueue::Release(WorkItem& item) {
  unkept_bytes_ -= std::exchange(item.unkept_bytes, 0);
  if (!item.kept_key.empty()) parts_.kept.Remove(item.kept_key);
  if (item.done) jobs_.OnLoop(std::exchange(item.done, nullptr))();
}

void TriggerQueue::Tidy() {
  writes_.clear();
  errors_.clear();
}

}  // namespace portcullis::background

#include "background/triggers/trigger_queue.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "background/reports/events.h"
#include "background/triggers/recorded_request.h"
#include "webhooks/route.h"

namespace portcullis::background {
namespace {

// Milliseconds. A trigger that was restored from a backup has another UID, and gets this long to
// take its downstreams over.
constexpr std::uint64_t kLostTriggerDelay = 2000;
// Another controller may keep changing a downstream, or rules may trigger each other.
constexpr unsigned kWritesBeforeThrottling = 20;
constexpr std::uint64_t kThrottle = 3000;

// "c" for cluster-wide or "n" for namespaced, a digest of the rule, ".", the UID.
std::string OriginKey(const Owner& owner) {
  const bool is_cluster_wide = owner.rule.find("//") == owner.rule.find('/');
  return (is_cluster_wide ? "c" : "n") + webhooks::ShortDigest(owner.rule, 16) + "." +
         owner.trigger_uid;
}

std::size_t OriginShard(const std::string& key) {
  return ShardOf(kOriginShards, webhooks::ShortDigest(key, 1), key.starts_with('n'));
}

Controller ControllerOf(const TriggerRule& rule) {
  return rule.generates ? Controller::kGenerate : Controller::kMutateExisting;
}

}  // namespace

// One job: all waiting rules of a trigger.
struct TriggerQueue::Run {
  ViewPtr view;
  std::string uid;
  ObjectRef trigger;
  std::uint64_t source_clock = 0;
  std::vector<RuleTask> tasks;
  std::vector<ResourcePtr> versions;  // in which each rule reads the trigger; null: any
  std::vector<RuleOutcome> outcomes;

  base::Result<RuleOutcome> Execute(const Writer& writer, std::size_t number) {
    const RuleTask& task = tasks[number];
    for (std::size_t i = 0; trigger.resource == nullptr && i < task.downstreams.size(); ++i) {
      PC_ASSIGN(const std::optional<ObjectRef> found,
                LocateTrigger(writer.client, task.downstreams[i], uid));
      if (found) trigger = *found;
    }
    if (trigger.resource == nullptr) return RuleOutcome();
    ObjectRef ref = trigger;
    if (versions[number] != nullptr) ref.resource = versions[number];
    base::Arena arena;
    doc::Value object;
    if (task.request.empty() && !ref.name.empty()) {
      PC_ASSIGN(object, writer.client.Get(ref.Path(), arena));
    }
    return RunRule(writer, *view, task, ref, uid,
                   MetadataField(object, "uid") == uid ? object : doc::Value());
  }
};

TriggerQueue::TriggerQueue(Environment& env, const TriggerWatches& triggers,
                           GeneratedObjects& generated, ReportQueue& reports,
                           std::map<std::string, std::string> origins)
    : env_(env),
      triggers_(triggers),
      generated_(generated),
      reports_(reports),
      journal_(env),
      origins_(std::move(origins)),
      jobs_(env),
      queue_(
          env.loop(), 3, [this] { return !is_paused_; },
          std::bind_front(&TriggerQueue::Reconcile, this)) {}

void TriggerQueue::Merge(std::vector<Item>& items, Item item) {
  const auto same = std::ranges::find_if(items, [&](const Item& other) {
    return other.rule == item.rule && other.request.empty() && item.request.empty();
  });
  if (same == items.end()) return items.push_back(std::move(item));
  same->causes |= item.causes;
  same->attempts = 0;
  same->is_sweep = same->is_sweep || item.is_sweep;
  if (same->event == Moment() ||
      (item.event != Moment() && item.event.version < same->event.version))
    same->event = item.event;
  same->objects.insert(same->objects.end(), item.objects.begin(), item.objects.end());
  // A new cause mutates all targets again.
  if (item.rule->rule != nullptr && !item.rule->rule->generates) same->objects.clear();
}

void TriggerQueue::Add(const std::string& uid, const ObjectRef& trigger, Item item) {
  Work& work = work_[uid];
  if (trigger.resource != nullptr) work.trigger = trigger;
  if (work.trigger.resource == nullptr) triggers_.Find(uid, &work.trigger);
  Merge(work.waiting, std::move(item));
  const auto writes = writes_.find(uid);
  const bool is_throttled = writes != writes_.end() && writes->second > kWritesBeforeThrottling;
  queue_.Hurry(uid, work.trigger.resource == nullptr ? kLostTriggerDelay
                    : is_throttled                   ? kThrottle
                                                     : 0);
}

bool TriggerQueue::HasApplied(const Owner& owner) const {
  return !generated_.Of(owner).empty() || generated_.Contests(owner) ||
         (!origins_.empty() && origins_.contains(OriginKey(owner)));
}

void TriggerQueue::ForEach(const std::function<void(const ObjectRef&, const Item&)>& visit) const {
  for (const auto& [uid, work] : work_) {
    for (const Item& item : work.waiting) visit(work.trigger, item);
    for (const Item& item : work.running) visit(work.trigger, item);
  }
}

void TriggerQueue::Reconcile(const std::string& uid, const controllers::WorkQueue::Done& done) {
  Work& work = work_.at(uid);
  const Trigger* known = triggers_.Find(uid, &work.trigger);
  // The trigger that would take its downstreams over may be among those that failed.
  if (work.trigger.resource == nullptr &&
      uv_now(env_.loop()) < last_failure_ + 2 * kLostTriggerDelay)
    return done({true});
  auto run =
      std::make_shared<Run>(Run{env_.view, uid, work.trigger, generated_.clock(), {}, {}, {}});
  std::vector<Item> items = std::exchange(work.waiting, {});
  // In the order of the policy.
  std::ranges::stable_sort(items, {}, [](const Item& item) { return item.rule->rule; });
  for (Item& item : items) {
    const ActiveRule& active = *item.rule;
    if (active.rule == nullptr || (active.is_sweep_done && item.causes == kExisting)) {
      if (item.done) item.done();
      continue;
    }
    RuleTask task{.rule = active.rule,
                  .causes = item.causes,
                  .request = item.request,
                  .lost_triggers = active.lost_triggers};
    if (!active.rule->generates) task.mutated = item.objects;
    if (active.rule->synchronizes) {
      task.downstreams = generated_.Of({active.id, uid});
      task.downstreams.insert(task.downstreams.end(), item.objects.begin(), item.objects.end());
      // A retry comes after the work that is queued now.
      task.knows_heirs = item.outages != 0 || work_.size() == 1;
      for (const Downstream& one : task.downstreams) {
        if (std::string heir = generated_.HeirOf({active.id, uid}, one.ref); !heir.empty())
          task.heirs[one.ref.Key()] = std::move(heir);
      }
      if (known != nullptr) task.causes |= StandingCauses(*known, *active.rule, active.since);
      if (const auto origin = origins_.find(OriginKey({active.id, uid})); origin != origins_.end())
        task.origin = origin->second;
    }
    run->tasks.push_back(std::move(task));
    ResourcePtr& version = run->versions.emplace_back();
    for (const auto& [path, resource] : active.resources) {
      if (work.trigger.resource != nullptr && resource->name() == work.trigger.resource->name())
        version = resource;
    }
    work.running.push_back(std::move(item));
  }
  ++running_;
  jobs_.Run(
      [run, writer = jobs_.LeaderWriter(Controller::kGenerate)](Environment& env) mutable {
        writer.own = &env.own_writes;
        for (std::size_t i = 0; i < run->tasks.size(); ++i) {
          writer.writes = &env.counters(ControllerOf(*run->tasks[i].rule)).writes;
          base::Result<RuleOutcome> outcome = run->Execute(writer, i);
          run->outcomes.push_back(outcome.ok() ? std::move(*outcome) : RuleOutcome());
          if (!outcome.ok()) run->outcomes.back().error = outcome.error();
        }
        return run;
      },
      [this, done](const std::shared_ptr<Run>& ran) {
        --running_;
        Work& ended = work_.at(ran->uid);
        bool retries = false;
        std::size_t number = 0;
        for (Item& item : std::exchange(ended.running, {})) {
          if (!Finish(*ran, number++, item)) continue;
          retries = true;
          Merge(ended.waiting, std::move(item));
        }
        const bool is_throttled =
            !ended.waiting.empty() && writes_[ran->uid] > kWritesBeforeThrottling;
        if (ended.waiting.empty()) work_.erase(ran->uid);
        done({retries || is_throttled, is_throttled ? kThrottle : 0});
      });
}

bool TriggerQueue::Finish(const Run& run, std::size_t number, Item& item) {
  const RuleTask& task = run.tasks[number];
  const TriggerRule& rule = *task.rule;
  const RuleOutcome& outcome = run.outcomes[number];
  if (outcome.has_listed && !outcome.error && !rule.reads_trigger && item.rule->rule != nullptr &&
      item.rule->rule->digest == rule.digest)
    item.rule->is_sweep_done = true;
  if (outcome.has_written) ++writes_[run.uid];
  if (rule.synchronizes) {
    generated_.Learn({rule.id, run.uid}, outcome);
    for (const ObjectRef& source : outcome.sources)
      generated_.Depend({rule.id, run.uid}, source, run.source_clock);
  }
  const bool is_transient = outcome.error && IsTransient(*outcome.error);
  if (!outcome.error || outcome.has_written || (!is_transient && item.attempts == 0))
    Publish(run, task, outcome);
  if (outcome.error) {
    if (is_transient && run.trigger.resource != nullptr && task.lost_triggers != nullptr)
      last_failure_ = uv_now(env_.loop());
    // One conflict is routine.
    if (is_transient ? ++item.outages == 3 : item.attempts++ == 0)
      env_.Fail(ControllerOf(rule),
                rule.policy->Describe() + " for " +
                    (run.trigger.resource != nullptr ? run.trigger.Describe() : run.uid),
                *outcome.error);
    if (!rule.generates) {
      std::set<std::string> finished;
      for (const Downstream& target : item.objects) finished.insert(target.uid);
      for (const Downstream& target : outcome.objects) {
        if (finished.insert(target.uid).second) item.objects.push_back(target);
      }
    }
    // Permissions, namespaces and sources often arrive a moment after the trigger.
    if (is_transient || (outcome.error->code != base::ErrorCode::kDuplicate &&
                         item.attempts < Environment::kMaxAttempts))
      return true;
    ++env_.counters(ControllerOf(rule)).dropped;
  }
  if (item.done) outcome.matched ? KeepOrigin(run, rule, item) : item.done();
  return false;
}

void TriggerQueue::KeepOrigin(const Run& run, const TriggerRule& rule, const Item& item) {
  const std::string origin = OriginOf(item.request, rule);
  if (origin.empty() || run.uid.empty()) return item.done();
  const std::string key = OriginKey({rule.id, run.uid});
  origins_[key] = origin;
  Add(run.uid, run.trigger, {item.rule, kResync});  // the trigger may have changed since
  SaveOrigin(key, item.done);
}

void TriggerQueue::SaveOrigin(const std::string& key, const std::function<void()>& done) {
  journal_.Set(OriginShard(key), key, PackEntry(origins_.at(key)),
               [this, key, done](bool is_stored) {
                 if (!is_stored) unsaved_origins_.insert(key);
                 done();
               });
}

void TriggerQueue::Publish(const Run& run, const RuleTask& task, const RuleOutcome& outcome) {
  const TriggerRule& rule = *task.rule;
  const std::string_view component = rule.generates ? "kyverno-generate" : "kyverno-mutate";
  const Subject policy = Subject::Of(*rule.policy);
  const std::string name =
      "policy " + rule.policy->Name() + (rule.name.empty() ? "" : "/" + rule.name);
  if (outcome.error && !IsTransient(*outcome.error))
    env_.events->Record({component, "PolicyError", "None", policy, outcome.trigger,
                         name + " error: " + outcome.error->message});
  for (const Subject& object : outcome.written) {
    env_.events->Record({component, "PolicyApplied",
                         rule.generates ? "Resource Generated" : "Resource Mutated", policy, object,
                         rule.generates ? "resource generated" : "resource mutated"});
    env_.events->Record({component,
                         "PolicyApplied",
                         "None",
                         object,
                         {},
                         (rule.generates ? "Created " : "Mutated ") + object.kind + " " +
                             object.name + " as a result of applying " + name});
  }
  if (run.trigger.resource == nullptr || run.uid.empty()) return;
  if (!rule.generates && rule.name.empty() &&
      !outcome.error) {  // a MutatingPolicy reports on its targets
    std::vector<Finding> findings = outcome.findings;
    for (Finding& finding : findings) finding.properties.erase("patched-target");
    for (const Downstream& target : outcome.objects)
      reports_.Observe(target.ref, {run.view->catalog, findings, target.uid});
  } else if (outcome.error || outcome.has_written || !task.request.empty() ||
             (task.causes & (kCreated | kUpdated)) != 0) {
    reports_.Observe(run.trigger, {run.view->catalog, outcome.findings, run.uid});
  }
}

void TriggerQueue::Tidy(const std::vector<std::string>& rules,
                        const std::function<bool(const Owner&)>& exists) {
  writes_.clear();
  std::map<std::string, std::string> ids;
  for (const std::string& id : rules) ids[OriginKey({id, {}})] = id;
  const std::set<std::string> unused_before = std::exchange(unused_origins_, {});
  for (const auto& [key, origin] : origins_) {
    const std::size_t uid = key.find('.') + 1;
    const auto id = ids.find(key.substr(0, uid));
    if (id != ids.end() && exists({id->second, key.substr(uid)})) {
      if (unsaved_origins_.erase(key) != 0) SaveOrigin(key, [] {});
      continue;
    }
    // Twice in a row, since the watch may lag.
    unused_origins_.insert(key);
    if (unused_before.contains(key))
      journal_.Set(OriginShard(key), key, {}, [this, gone = key](bool is_removed) {
        if (is_removed) origins_.erase(gone);
      });
  }
}

}  // namespace portcullis::background

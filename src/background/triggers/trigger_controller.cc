#include "background/triggers/trigger_controller.h"

#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

#include "background/triggers/rule_life.h"

namespace portcullis::background {
namespace {

constexpr const char* kCheckpointKey = "checkpoint";
constexpr std::uint64_t kSavePeriod = 15'000;
constexpr std::uint64_t kTidyPeriod = 60'000;
// Seconds by which an object's timestamps can precede its being stored.
constexpr std::int64_t kAdmissionSlack = 35;

struct StoredState {
  Checkpoint checkpoint;
  std::map<std::string, std::string> origins;
};

base::Result<StoredState> ReadState(Environment& env) {
  StoredState out;
  PC_ASSIGN(const auto entries, ReadJournal(env, kCheckpointShard));
  if (const auto found = entries.find(kCheckpointKey); found != entries.end()) {
    base::Result<Checkpoint> parsed = Checkpoint::Parse(found->second);
    if (!parsed.ok())
      return base::Error(base::ErrorCode::kInvalid,
                         "data.checkpoint of the Secret " + JournalName(env, kCheckpointShard) +
                             ": " + parsed.error().message + "; remove that key to start again");
    out.checkpoint = std::move(*parsed);
  }
  for (const std::size_t shard : kOriginShards) {
    PC_ASSIGN(auto origins, ReadJournal(env, shard));
    out.origins.merge(origins);
  }
  return out;
}

bool IsInScope(const TriggerRule& rule, const ObjectRef& object) {
  return rule.policy->info->ns.empty() || rule.policy->info->ns == object.ns;
}

std::string KindOfRule(const std::string& id) { return id.substr(0, id.find('/')); }

}  // namespace

TriggerController::TriggerController(Environment& env, ReportQueue& reports)
    : env_(env),
      reports_(reports),
      journal_(env),
      triggers_(env, std::bind_front(&TriggerController::OnTrigger, this), [this] { SweepNew(); }),
      generated_(env, std::bind_front(&TriggerController::OnGenerated, this),
                 [this] { SweepNew(); }),
      load_(env.loop(), [this] { Load(); }),
      save_(env.loop(), [this] { Save(); }),
      tidy_(env.loop(), [this] { Tidy(); }),
      jobs_(env),
      lifecycle_(
          env.loop(), 4, [] { return true; },
          std::bind_front(&TriggerController::ReconcileRule, this)) {
  Load();
}

void TriggerController::Load() {
  jobs_.Run(&ReadState, [this](base::Result<StoredState> state) {
    env_.complaints.Tell("read the journal", state.ok() ? "" : state.error().message);
    if (!state.ok()) return load_.Start(1000);
    saved_ = checkpoint_ = state->checkpoint;
    if (checkpoint_.start == 0) checkpoint_.start = env_.started;
    queue_.emplace(env_, triggers_, generated_, reports_, std::move(state->origins));
    inbox_.emplace(env_, std::bind_front(&TriggerController::OnRequest, this));
    Update();
    Save();
    Tidy();
  });
}

void TriggerController::Update() {
  if (!queue_) return;
  for (const auto& [id, state] : rules_) state->rule = nullptr;
  std::map<std::string, ResourcePtr> wanted;
  bool synchronizes = false;
  for (const TriggerRule& rule : env_.view->catalog->rules()) {
    if (!rule.IsEnabled(env_.enabled)) {
      checkpoint_.rules.erase(rule.id);
      continue;
    }
    std::shared_ptr<RuleState>& state = rules_[rule.id];
    if (state == nullptr || state->policy_uid != rule.policy->uid)
      state = std::make_shared<RuleState>();
    state->id = rule.id;
    state->policy_uid = rule.policy->uid;
    state->rule = &rule;
    state->resources.clear();
    if (rule.follows_watch() || rule.on_existing || rule.synchronizes) {
      for (const ResourcePtr& resource : env_.client.resources()->Matching(rule.resources))
        wanted[resource->Path()] = state->resources[resource->Path()] = resource;
    }
    for (std::set<std::string>* paths : {&state->swept, &state->followed})
      std::erase_if(*paths,
                    [&](const std::string& path) { return !state->resources.contains(path); });
    if (state->digest == 0) state->since.seconds = std::numeric_limits<std::int64_t>::max();
    if (state->digest != rule.digest) lifecycle_.Hurry(rule.id);
    synchronizes = synchronizes || rule.synchronizes;
  }
  std::erase_if(rules_, [](const auto& item) { return item.second->rule == nullptr; });
  // The checkpoint keeps resources that are not watched: discovery lacks CRDs while an API server
  // starts.
  for (const auto& [id, record] : checkpoint_.rules) {
    if (!rules_.contains(id)) lifecycle_.Add(id);
    synchronizes = synchronizes || record.deletes;
  }
  if (synchronizes && env_.enabled.generate && !std::exchange(has_searched_, true))
    generated_.Search();
  triggers_.Want(wanted);
  SweepNew();
}

void TriggerController::ReconcileRule(const std::string& id,
                                      const controllers::WorkQueue::Done& done) {
  const auto found = rules_.find(id);
  if (found == rules_.end()) return Remove(id, done);
  const std::shared_ptr<RuleState> state = found->second;
  const TriggerRule& rule = *state->rule;
  if (state->digest == rule.digest) return done({});
  const RuleRecord fresh{rule.policy->uid.empty() ? "" : rule.policy->api_version,
                         {},
                         0,
                         0,
                         rule.match_digest,
                         rule.synchronizes && !rule.orphans,
                         rule.clones_list,
                         rule.policy->uid};
  jobs_.Run([id, fresh](Environment& env) { return WrittenAt(env.client, id, fresh); },
            [this, id, done, state, fresh, digest = rule.digest](const base::Result<Moment>& at) {
              if (!at.ok()) env_.Fail(Controller::kGenerate, id, at.error());
              if (!at.ok() || state->rule == nullptr) return done({true});
              RuleRecord& record = checkpoint_.rules[id];
              const RuleRecord old = std::exchange(record, fresh);
              const bool is_known = old.since != Moment() && old.policy_uid == fresh.policy_uid;
              record.since = is_known && old.match_digest == fresh.match_digest ? old.since : *at;
              record.digest = is_known ? old.digest : 0;
              record.version = at->version;
              if (record.digest == digest && state->digest == 0) record = old;
              state->is_new = record.digest != digest || state->digest != 0;
              state->is_redefined = state->is_new && (record.digest != 0 || state->digest != 0);
              state->digest = digest;
              state->since = record.since;
              state->written = *at;
              state->swept.clear();
              save_.StartWithin(0);
              SweepNew();
              done({});
            });
}

void TriggerController::Remove(const std::string& id, const controllers::WorkQueue::Done& done) {
  const auto record = checkpoint_.rules.find(id);
  if (record == checkpoint_.rules.end() || !record->second.deletes ||
      record->second.api_version.empty() || !env_.enabled.generate) {
    checkpoint_.rules.erase(id);
    return done({});
  }
  // What it is still generating would be left behind.
  bool is_busy = !generated_.is_synced();
  queue_->ForEach([&](const ObjectRef&, const TriggerQueue::Item& item) {
    is_busy = is_busy || item.rule->id == id;
  });
  if (is_busy) return done({true});
  jobs_.Run(
      [id, view = env_.view, last = record->second, recent = policy_versions_[KindOfRule(id)][0],
       resources = generated_.resources(), confirmed = generated_.Confirmed(id),
       writer = jobs_.LeaderWriter(Controller::kGenerate)](Environment&) {
        return RemoveRule(writer, *view, id, last, recent, resources, confirmed);
      },
      [this, id, done](const base::Result<bool>& removed) {
        const bool is_gone = removed.ok() && *removed;
        const auto error = removed.ok() ? std::nullopt : std::optional(removed.error());
        if (error && removal_failures_.try_emplace(id).second)
          env_.Fail(Controller::kGenerate, "the removed rule " + id, *error);
        if (error && (IsTransient(*error) || ++removal_failures_[id] < Environment::kMaxAttempts))
          return done({true});
        if (error)
          env_.Fail(Controller::kGenerate,
                    "the downstreams of the removed rule " + id + " are kept", *error);
        removal_failures_.erase(id);
        if ((error || is_gone) && !rules_.contains(id)) checkpoint_.rules.erase(id);
        done({});
      });
}

void TriggerController::SweepNew() {
  for (const auto& [id, state] : rules_) {
    if (state->digest != state->rule->digest || state->swept.size() == state->resources.size() ||
        (state->rule->synchronizes && !generated_.is_synced()))
      continue;
    for (const auto& [path, resource] : state->resources) {
      if (!triggers_.IsSynced(path) || !state->swept.insert(path).second) continue;
      FindLostTriggers(state);
      Sweep(state, path, /*is_resync=*/false);
      state->followed.insert(path);
    }
  }
}

void TriggerController::FindLostTriggers(const std::shared_ptr<RuleState>& state) {
  if (!state->rule->synchronizes || state->rule->MatchesEvents() ||
      state->swept.size() != state->resources.size())
    return;
  auto lost = std::make_shared<std::set<std::string>>();
  for (const std::string& uid : generated_.TriggersOf(state->id)) {
    if (uid.empty() || triggers_.Find(uid) != nullptr) continue;
    lost->insert(uid);
    queue_->Add(uid, {}, {state, kResync});
  }
  state->lost_triggers = lost->empty() ? nullptr : lost;
}

void TriggerController::Sweep(const std::shared_ptr<RuleState>& state, const std::string& path,
                              bool is_resync) {
  const TriggerRule& rule = *state->rule;
  state->is_sweep_done = false;
  // The changes that the rule has not seen are those after the checkpoint, or after it was written.
  const auto mark = checkpoint_.handled.find(path);
  const bool is_followed = state->followed.contains(path);
  const bool resumes =
      !is_followed && mark != checkpoint_.handled.end() && checkpoint_.rules[state->id].digest != 0;
  const Moment floor =
      std::max({is_followed ? state->written : state->since, Moment{checkpoint_.start, 0},
                Moment{resumes ? mark->second.seconds - kAdmissionSlack : 0, 0}});
  const bool on_existing =
      rule.on_existing && !rule.synchronizes && (is_resync ? !rule.generates : state->is_new);
  triggers_.ForEach(path, [&](const ObjectRef& ref, const Trigger& trigger) {
    if (!IsInScope(rule, ref)) return;
    TriggerQueue::Item item{state};
    if (!is_resync && (!resumes || trigger.created.version > mark->second.version))
      item.causes = ChangesSince(trigger, rule, floor);
    if (item.causes != 0)
      item.event = {std::max(floor.seconds, trigger.created.seconds), trigger.created.version};
    if (on_existing) item.causes |= kExisting;
    if (rule.synchronizes) {
      const bool has_applied = queue_->HasApplied({state->id, trigger.uid});
      if (has_applied) item.causes &= ~kCreated;  // an earlier leader has seen it
      if (has_applied || state->lost_triggers != nullptr ||
          StandingCauses(trigger, rule, state->since) != 0)
        item.causes |= state->is_redefined && !is_resync ? kRedefined : kResync;
    }
    item.is_sweep = !is_resync;
    if (item.causes != 0) queue_->Add(trigger.uid, ref, std::move(item));
  });
}

void TriggerController::Resync() {
  if (has_searched_) generated_.Search();
  for (const auto& [id, state] : rules_) {
    FindLostTriggers(state);
    for (const std::string& path : state->swept) Sweep(state, path, /*is_resync=*/true);
  }
}

void TriggerController::OnTrigger(const TriggerWatches::Change& change) {
  using Type = TriggerWatches::Change::Type;
  const std::string path = change.object.resource->Path();
  const Trigger& trigger = change.trigger;
  for (const auto& [id, state] : rules_) {
    const TriggerRule& rule = *state->rule;
    if (!state->followed.contains(path) || !IsInScope(rule, change.object)) continue;
    TriggerQueue::Item item{state};
    const bool is_skipped = change.is_own && rule.skips_own_requests;
    if (change.type != Type::kDeleted && rule.follows_watch() && !is_skipped) {
      item.causes = change.type == Type::kCreated ? kCreated : kUpdated;
      item.event = {
          change.type == Type::kCreated ? trigger.created.seconds : trigger.written.by_anyone,
          trigger.created.version};
    } else if (rule.synchronizes && queue_->HasApplied({id, trigger.uid})) {
      item.causes = is_skipped ? kResync : kRedefined;
    }
    if (item.causes != 0) queue_->Add(trigger.uid, change.object, std::move(item));
  }
}

void TriggerController::OnGenerated(const Owner& owner, Cause cause, const Downstream* former) {
  const auto found = rules_.find(owner.rule);
  if (found == rules_.end() || !found->second->rule->synchronizes || owner.trigger_uid.empty())
    return;
  const RuleState& state = *found->second;
  const bool is_known = triggers_.Find(owner.trigger_uid) != nullptr;
  // The first sweep finds it otherwise.
  if (state.followed.empty() ||
      (!is_known && (former != nullptr || state.followed.size() != state.resources.size())))
    return;
  TriggerQueue::Item item{found->second, cause};
  if (former != nullptr) item.objects = {*former};
  queue_->Add(owner.trigger_uid, {}, std::move(item));
}

void TriggerController::OnRequest(const AcceptedRequest& request, std::function<void()> done) {
  const auto found = rules_.find(request.rule);
  if (found == rules_.end() || (request.is_own && found->second->rule->skips_own_requests))
    return done();
  queue_->Add(request.uid, request.trigger,
              {.rule = found->second, .request = request.request, .done = std::move(done)});
}

void TriggerController::Save() {
  save_.Start(is_saving_ ? 100 : kSavePeriod);
  if (is_saving_ || !env_.leads()) return;
  std::map<std::string, std::optional<Moment>> marks;
  for (const auto& [id, state] : rules_) {
    for (const auto& [path, resource] : state->resources) {
      marks.try_emplace(path, triggers_.Progress(path));
      if (!state->followed.contains(path)) marks[path].reset();
    }
  }
  std::set<const ActiveRule*> sweeping;
  queue_->ForEach([&](const ObjectRef&, const TriggerQueue::Item& item) {
    if (item.is_sweep) sweeping.insert(item.rule.get());
    if (item.event == Moment()) return;
    for (const auto& [path, resource] : item.rule->resources) {
      if (std::optional<Moment>& mark = marks[path])
        mark = {std::min(mark->seconds, item.event.seconds),
                std::min(mark->version, item.event.version - 1)};
    }
  });
  for (const auto& [path, mark] : marks) {
    if (mark) checkpoint_.handled[path] = *mark;
  }
  for (const auto& [id, state] : rules_) {
    if (state->digest != 0 && state->swept.size() == state->resources.size() &&
        !sweeping.contains(state.get()))
      checkpoint_.rules[id].digest = state->digest;
  }
  if (checkpoint_ == saved_) return;
  is_saving_ = true;
  journal_.Set(kCheckpointShard, kCheckpointKey, PackEntry(checkpoint_.ToJson()),
               [this, sent = checkpoint_](bool is_stored) {
                 is_saving_ = false;
                 if (!is_stored) return save_.StartWithin(1000);
                 saved_ = sent;
               });
}

void TriggerController::Tidy() {
  tidy_.Start(kTidyPeriod);
  const auto may_exist = [this](const Owner& owner) {
    const auto state = rules_.find(owner.rule);
    return state == rules_.end() ||
           state->second->followed.size() != state->second->resources.size() ||
           triggers_.Find(owner.trigger_uid) != nullptr;
  };
  generated_.Retain(
      [&](const Owner& owner) { return rules_.contains(owner.rule) && may_exist(owner); });
  std::vector<std::string> ids;
  std::set<std::string> kinds;
  for (const auto& item : checkpoint_.rules) {
    ids.push_back(item.first);
    if (!item.second.deletes || item.second.api_version.empty() ||
        !kinds.insert(KindOfRule(item.first)).second)
      continue;
    jobs_.Run(
        [item](Environment& env) {
          return CurrentVersion(env.client, item.first, item.second).value_or(0);
        },
        [this, kind = KindOfRule(item.first)](std::int64_t version) {
          auto& versions = policy_versions_[kind];
          if (version != 0) versions = {versions[1] != 0 ? versions[1] : version, version};
        });
  }
  queue_->Tidy(ids, may_exist);
}

bool TriggerController::Drain() {
  if (!queue_) return true;
  queue_->Pause();
  if (queue_->running() == 0) Save();
  return queue_->running() == 0 && !is_saving_;
}

std::size_t TriggerController::queued() const {
  if (!queue_) return 1;
  const auto unswept = std::ranges::count_if(rules_, [](const auto& item) {
    return item.second->swept.size() != item.second->resources.size();
  });
  return queue_->size() + inbox_->size() + lifecycle_.size() + static_cast<std::size_t>(unswept);
}

}  // namespace portcullis::background

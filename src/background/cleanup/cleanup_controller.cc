#include "background/cleanup/cleanup_controller.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include "background/cleanup/deletion.h"
#include "background/cluster/objects.h"
#include "background/reports/events.h"
#include "go/time.h"

namespace portcullis::background {
namespace {

using doc::Value;

// Runs a cleanup policy once. Returns an error if the run should be repeated.
base::Result<void> CleanUp(Environment& env, const Writer& writer, const PolicyView& view,
                           const PolicyEntry& policy) {
  constexpr std::size_t kMaxLoggedFailures = 10;
  const auto record = [&](Event event) {
    env.client.Post([&env, event = std::move(event)] { env.events->Record(event); });
  };
  std::size_t deleted = 0;
  std::size_t failed = 0;
  std::optional<base::Error> outage;
  Deleter::Callbacks callbacks;
  callbacks.deleted = [&](const Value& object) {
    ++deleted;
    const Subject gone = Subject::Of(object);
    record({"kyverno-cleanup", "PolicyApplied", "Resource Cleaned Up", Subject::Of(policy), gone,
            "successfully cleaned up the target resource " + gone.kind + "/" + gone.ns + "/" +
                gone.name});
  };
  callbacks.failed = [&](const base::Error& error) {
    if (IsTransient(error)) {
      outage = error;
    } else if (++failed <= kMaxLoggedFailures) {
      env.Fail(Controller::kCleanup, policy.Describe(), error);
      record({"kyverno-cleanup",
              "PolicyError",
              "None",
              Subject::Of(policy),
              {},
              "policy " + policy.Name() + " error: " + error.message});
    }
  };
  Deleter deleter(writer, view, env.tuning.cleanup_account);
  deleter.RunPolicy(policy, callbacks);
  env.policy_metrics.Count(policy, deleted, failed);
  env.log.Write(telemetry::Level::kInfo, "a cleanup policy ran",
                {{"policy", policy.Describe()},
                 {"deleted", deleted},
                 {"failed", failed},
                 {"excluded", deleter.exempted()}});
  if (outage) return *outage;
  if (!writer.may_write())
    return Transient("the controllers are paused, or the policy or the leader has changed");
  return {};
}

// Runs the policy if it is due, and updates `last` and the number of failed `attempts` since.
base::Result<void> RunIfDue(Environment& env, const Writer& writer, const PolicyView& view,
                            const PolicyEntry& policy, std::int64_t& last, unsigned& attempts) {
  // A failed run is tried at most this often, because one object that cannot be deleted must not
  // turn a nightly policy into a continuous one.
  constexpr unsigned kMaxRuns = 4;
  base::Arena arena;
  PC_ASSIGN(const Value stored, CurrentPolicy(env.client, policy, arena));
  // After an edit, the schedule counts from that edit, so that a new schedule has no missed runs.
  const bool is_edited = IntegerAt(stored, {"metadata", "generation"}) > 1;
  last = std::max({last, is_edited ? LastWriteOf(stored).by_anyone : CreationOf(stored).seconds,
                   SecondsOf(MapAt(stored, "status").StringAt("lastExecutionTime"))});
  const std::int64_t now = env.client.NowSeconds();
  if (NextRun(policy, last).value_or(now + 1) > now) return {};
  if (const base::Result<void> ran = CleanUp(env, writer, view, policy); !ran.ok()) {
    if (!writer.may_write() || ++attempts < kMaxRuns) return ran.error();
    env.Fail(Controller::kCleanup, policy.Describe() + ", until its next run", ran.error());
    ++env.counters(Controller::kCleanup).dropped;
  }
  attempts = 0;
  last = now;
  if (stored.is_null()) return {};
  const Value status = doc::WithEntry(arena, MapAt(stored, "status"), "lastExecutionTime",
                                      doc::MakeString(arena, go::FormatRfc3339({now, 0, 0})));
  PC_ASSIGN(const ResourcePtr resource,
            env.client.ResourceOf(policy.api_version, policy.info->kind));
  PC_TRY(writer.Update(ObjectRef::Of(resource, stored), stored,
                       doc::WithEntry(arena, stored, "status", status), {.subresource = "status"},
                       arena));
  return {};
}

}  // namespace

CleanupController::CleanupController(Environment& env)
    : env_(env),
      jobs_(env),
      queue_(
          env.loop(), 2, [this] { return !env_.paused; },
          std::bind_front(&CleanupController::Reconcile, this)) {
  Update();
}

void CleanupController::Update() {
  std::map<std::string, Schedule> old = std::exchange(schedules_, {});
  for (const PolicyEntry& policy : env_.view->catalog->policies()) {
    if (policy.type != RuleType::kDelete) continue;
    Schedule& schedule = schedules_[policy.Describe()] = old[policy.Describe()];
    const std::int64_t digest =
        policy.digest ^ static_cast<std::int64_t>(env_.view->catalog->AttachedDigest(0));
    if (schedule.token != nullptr && schedule.digest == digest) continue;
    schedule = {digest, policy.uid.empty() ? env_.client.NowSeconds() : schedule.last,
                std::make_shared<bool>()};
    queue_.Hurry(policy.Describe());
  }
  for (const auto& [key, schedule] : old) {
    if (!schedules_.contains(key)) queue_.Remove(key);
  }
}

void CleanupController::Reconcile(const std::string& key,
                                  const controllers::WorkQueue::Done& done) {
  const auto& policies = env_.view->catalog->policies();
  const auto found = std::ranges::find(policies, key, &PolicyEntry::Describe);
  if (found == policies.end()) return done({});
  if (const std::string& tenant = found->info->ns;
      !tenant.empty() && !queue_.ClaimForTenant(key, tenant))
    return queue_.WaitForTenant(key, tenant);
  const Schedule& schedule = schedules_.at(key);
  Writer writer = jobs_.LeaderWriter(Controller::kCleanup);
  writer.may_write = [leads = writer.may_write, token = std::weak_ptr(schedule.token)] {
    return leads() && !token.expired();
  };
  struct Ran {
    std::int64_t last = 0;
    unsigned attempts = 0;
    bool failed = false;
    std::optional<std::int64_t> next = {};
  };
  jobs_.Run(
      [key, writer, view = env_.view, policy = &*found,
       ran = Ran{schedule.last, schedule.attempts}](Environment& env) mutable {
        const base::Result<void> ended =
            RunIfDue(env, writer, *view, *policy, ran.last, ran.attempts);
        if (!ended.ok()) env.Fail(Controller::kCleanup, key, ended.error());
        return Ran{ran.last, ran.attempts, !ended.ok(), NextRun(*policy, ran.last)};
      },
      [this, key, done](const Ran& ran) {
        if (schedules_.contains(key)) {
          schedules_[key].last = ran.last;
          schedules_[key].attempts = ran.attempts;
        }
        done({ran.failed, 2000});
        // The API server's clock can jump, so long waits are taken in parts.
        if (ran.next)
          queue_.Add(key, static_cast<std::uint64_t>(std::clamp<std::int64_t>(
                              *ran.next - env_.client.NowSeconds(), 1, 3600)) *
                              1000);
      });
}

}  // namespace portcullis::background

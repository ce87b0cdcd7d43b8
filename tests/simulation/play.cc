#include "play.h"

#include <array>
#include <chrono>
#include <cstddef>
#include <functional>

#include "base/join.h"
#include "judge/rules.h"

namespace portcullis::simulation {
namespace {

constexpr std::uint64_t kUntilLeading = 6000;

void ComeToRest(Cluster& cluster) {
  // A request stays undecided for 40 s, and a Lease expires.
  constexpr std::uint64_t kUntilRecovered = 60'000;
  constexpr std::uint64_t kLongestCall = 60'000;
  const bool has_had_trouble = !cluster.evidence().troubles.empty();
  cluster.Heal();
  cluster.DelayWrites({});
  cluster.Pause(false);
  cluster.StartReplicas();
  cluster.RunFor(kUntilRecovered + (has_had_trouble ? kLongestCall : 0));
  cluster.RetryFailed();  // instead of waiting for up to 15 minutes
  cluster.RunFor(3 * kGracePeriod);
}

void Describe(Cluster& cluster, Run& run) {
  const std::vector<Write>& log = cluster.server().log();
  for (const Write& write : log) {
    std::string line =
        Fill("%1 %2 %3 %4 %5 %6",
             {std::to_string(write.version), std::to_string(write.time - log.front().time),
              IsByControllers(write) ? "replica-" + std::to_string(write.request.replica)
                                     : write.request.user,
              write.request.method, write.Key(), write.subresource});
    if (!IsInternal(write)) {
      const Fields fields =
          write.resource->kind.ends_with("Policy") ? Fields() : FieldsOf(write.after);
      line += Fill(" %1 %2 %3 %4\n",
                   {UidOf(write.object()), PolicyOf(write.after), TriggerUidOf(write.after),
                    base::Join(fields, " ", [](const auto& field) {
                      return field.first + "=" + field.second;
                    })});
      run.writes += line;
    }
    run.trace = run.trace * 31 + std::hash<std::string>()(line);
  }
  for (const background::Backlog::Item& item : cluster.Listed())
    run.writes += Fill("listed at the end: %1 (%2): %3\n", {item.object, item.rule, item.detail});
}

// Lets the cluster come to rest, and shows that neither time nor a restart then changes it.
// `evidence` has what only the history knows.
Run Finish(Cluster& cluster, Evidence evidence = {}) {
  ComeToRest(cluster);
  evidence.rest = cluster.now();
  cluster.RunFor(kResyncPeriod + 2000);
  cluster.StopReplicas();
  cluster.StartReplicas();
  cluster.RunFor(kUntilLeading + 2 * kGracePeriod);
  evidence.first_start = cluster.evidence().first_start;
  evidence.predicts_kyverno = cluster.evidence().predicts_kyverno;
  evidence.troubles = cluster.evidence().troubles;
  Run run{Judge(cluster.server(), evidence)};
  Describe(cluster, run);
  return run;
}

Settings SettingsFor(std::uint64_t seed) { return {.slow_creations = SlowCreationsOf(seed)}; }

// In one seed of three, each replica's wall clock is wrong by an amount of its own.
void SkewClocks(Cluster& cluster, std::uint64_t seed) {
  using namespace std::chrono_literals;
  constexpr std::array<std::chrono::milliseconds, 9> kOffsets = {0ms, 300ms, -300ms, 3s, -3s,
                                                                 45s, -45s,  1h,     -1h};
  if (seed % 3 != 0) return;
  Dice dice(seed);
  for (int replica = 0; replica < Cluster::kReplicas; ++replica)
    cluster.SetClockOffset(replica, kOffsets[dice.Below(kOffsets.size())]);
}

}  // namespace

Run Play(const History& history, std::uint64_t seed, telemetry::Log& log) {
  Cluster cluster(seed, history.setup.settings, log);
  SkewClocks(cluster, seed);
  Actor actor(cluster, history.setup);
  cluster.StartReplicas();
  cluster.RunFor(kUntilLeading);
  for (const Step& step : history.steps) actor.Play(step);
  if (!history.later_steps.empty()) {
    cluster.StopReplicas();
    cluster.StopPredicting();
    cluster.StartReplicas();
  }
  for (const Step& step : history.later_steps) actor.Play(step);
  return Finish(cluster);
}

Run Play(const TeamHistory& history, std::uint64_t seed, telemetry::Log& log) {
  Cluster cluster(seed, SettingsFor(seed), log);
  SkewClocks(cluster, seed);
  TeamActor actor(cluster);
  cluster.StartReplicas();
  cluster.RunFor(kUntilLeading);
  for (const TeamStep& step : history.steps) actor.Play(step);
  return Finish(cluster, {.refuses = std::bind_front(&TeamActor::Refuses, &actor)});
}

Run Play(const ChangeHistory& history, std::uint64_t seed, telemetry::Log& log) {
  Cluster cluster(seed, history.settings, log);
  SkewClocks(cluster, seed);
  ChangeActor actor(cluster, history);
  for (const ChangeStep& step : history.steps) actor.Play(step);
  if (seed % 4 < 2) return Finish(cluster);
  // A new leader must keep each shared object until its last trigger goes, and then delete it.
  ComeToRest(cluster);
  cluster.StopReplicas();
  cluster.StartReplicas();
  cluster.RunFor(kUntilLeading);
  for (const int team : {0, 1}) {
    for (std::size_t left = actor.AppsOf(team).size(); left != 0; --left)
      actor.Play({.event = AppEvent::kDelete, .team = team, .app = team, .wait = 500});
  }
  // The new rules must create objects of their own, and pass the shared ones on too.
  for (int app = 0; app < 3; ++app)
    actor.Play({.event = AppEvent::kCreate, .team = 1, .wait = 1000});
  for (const int app : {2, 0})
    actor.Play({.event = AppEvent::kDelete, .team = 1, .app = app, .wait = 1000});
  return Finish(cluster);
}

Run Play(const TenantHistory& history, std::uint64_t seed, telemetry::Log& log) {
  Cluster cluster(seed, history.settings, log);
  SkewClocks(cluster, seed);
  TenantActor actor(cluster, history);
  for (const TenantStep& step : history.steps) actor.Play(step);
  return Finish(cluster);
}

Run Play(const CallerHistory& history, std::uint64_t seed, telemetry::Log& log) {
  Cluster cluster(seed, SettingsFor(seed), log);
  SkewClocks(cluster, seed);
  CallerActor actor(cluster, history);
  for (const CallerStep& step : history.steps) actor.Play(step);
  return Finish(cluster, {.false_reviews = actor.posted()});
}

Run Play(const MemberHistory& history, std::uint64_t seed, telemetry::Log& log) {
  Cluster cluster(seed, SettingsFor(seed), log);
  SkewClocks(cluster, seed);
  PlayMembers(cluster, history);
  return Finish(cluster);
}

Run Play(const NamespaceHistory& history, std::uint64_t seed, telemetry::Log& log) {
  Cluster cluster(seed, SettingsFor(seed), log);
  SkewClocks(cluster, seed);
  NamespaceActor actor(cluster, history);
  for (const NamespaceStep& step : history.steps) actor.Play(step);
  return Finish(cluster, {.urgent_writes = actor.urgent_writes()});
}

Run Play(const ShareHistory& history, std::uint64_t seed, telemetry::Log& log) {
  Cluster cluster(seed, history.settings, log);
  SkewClocks(cluster, seed);
  ShareActor actor(cluster, history);
  for (const ShareStep& step : history.steps) actor.Play(step);
  return Finish(cluster);
}

Run Play(const ProjectHistory& history, std::uint64_t seed, telemetry::Log& log) {
  Cluster cluster(seed, SettingsFor(seed), log);
  SkewClocks(cluster, seed);
  ProjectActor actor(cluster, history);
  for (const ProjectStep& step : history.steps) actor.Play(step);
  return Finish(cluster);
}

Run Play(const OperatorHistory& history, std::uint64_t seed, telemetry::Log& log) {
  Cluster cluster(seed, history.settings, log);
  SkewClocks(cluster, seed);
  OperatorActor actor(cluster, history);
  for (const OperatorStep& step : history.steps) actor.Play(step);
  actor.RemoveFinalizers();
  return Finish(cluster);
}

}  // namespace portcullis::simulation

#include "background/triggers/leader/grace_periods.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "background/reports/events.h"
#include "background/triggers/model/timed_decisions.h"
#include "background/triggers/run/object_advice.h"
#include "go/time.h"

namespace portcullis::background {

std::string EndOfGracePeriod(const Environment& env) {
  return go::FormatRfc3339({NowSeconds() + static_cast<std::int64_t>(env.grace() / 1000), 0, 0});
}

GracePeriods::GracePeriods(Environment& env, TriggerStates& states, Callbacks callbacks)
    : env_(env),
      states_(states),
      callbacks_(std::move(callbacks)),
      timer_(env.loop(), [this] { Check(); }) {}

void GracePeriods::ForEach(const std::function<void(const Owner&, Downstream&)>& visit) const {
  for (auto& [owner, state] : states_.all()) {
    for (Downstream& object : state.objects) {
      if (object.grace) visit(owner, object);
    }
  }
}

void GracePeriods::Begin(GracePeriod& period) {
  period.since = uv_now(env_.loop());
  period.end = EndOfGracePeriod(env_);
  period.is_over = false;
  timer_.StartWithin(env_.grace());
}

void GracePeriods::Learn(const PolicyEntry& policy, const Owner& owner, const RuleOutcome& outcome,
                         bool is_complete) {
  for (Downstream& object : states_.Edit(owner).objects) {
    const auto due = outcome.obsolete.find(object.uid);
    const bool is_generated =
        object.grace && (std::ranges::count(outcome.objects, object.uid, &Downstream::uid) != 0 ||
                         (outcome.unwritten && outcome.unwritten->contains(object.ref.Key())));
    if (due == outcome.obsolete.end() && (is_complete || is_generated)) object.grace.reset();
    if (due == outcome.obsolete.end() || object.grace) continue;
    object.grace = GracePeriod{due->second};
    GracePeriod& period = *object.grace;
    Begin(period);
    if (object.is_applied) continue;
    env_.log.Write(telemetry::Level::kWarning, "an object will be deleted",
                   {{"object", object.ref.Describe()},
                    {"policy", policy.Describe()},
                    {"reason", Explain(period.reason)},
                    {"after", period.end}});
    env_.events->Record({"kyverno-generate",
                         "PolicyError",
                         "None",
                         Subject::Of(policy),
                         {},
                         object.ref.Describe() + " will be deleted after " + period.end +
                             ", because " + std::string(Explain(period.reason))});
  }
}

void GracePeriods::Retain(const std::function<bool(const Owner&)>& keep) {
  ForEach([&](const Owner& owner, Downstream& object) {
    if (!keep(owner)) object.grace.reset();
  });
}

void GracePeriods::Restart() {
  ForEach([this](const Owner&, Downstream& object) { Begin(*object.grace); });
}

void GracePeriods::OnSuccessorGone(const std::string& gone) {
  ForEach([&](const Owner& owner, Downstream& object) {
    GracePeriod& period = *object.grace;
    const bool waits =
        !period.is_over && GraceLeft(period.since, env_.grace(), uv_now(env_.loop())) == 0;
    if (waits && HasScopeOf(gone, owner.rule)) Begin(period);
  });
}

std::string GracePeriods::ObstacleTo(const Owner& owner, const Downstream& object) const {
  const std::uint64_t since = object.grace->since;
  const std::uint64_t now = uv_now(env_.loop());
  if (object.grace->is_over || GraceLeft(since, env_.grace(), now) != 0) return {};
  return callbacks_.obstacle(owner, object, IsOverdue(since, env_.grace(), now));
}

void GracePeriods::Check() {
  // Milliseconds of extra delay, so that one pass ends many periods.
  constexpr std::uint64_t kResolution = 250;
  std::vector<Owner> owners;
  ForEach([&](const Owner& owner, Downstream& object) {
    if (object.grace->is_over) return;
    const std::uint64_t left = GraceLeft(object.grace->since, env_.grace(), uv_now(env_.loop()));
    object.grace->is_over = left == 0 && ObstacleTo(owner, object).empty();
    object.grace->is_over ? owners.push_back(owner) : timer_.StartWithin(left + kResolution);
  });
  for (const Owner& owner : owners) callbacks_.due(owner);
}

void GracePeriods::List(Backlog& out) const {
  ForEach([&](const Owner& owner, const Downstream& object) {
    if (object.is_applied) return ListApplied(owner.rule, object.ref, out);
    const std::string obstacle = ObstacleTo(owner, object);
    out.Add(BacklogState::kDeleting, owner.rule, object.ref,
            std::string(Explain(object.grace->reason)) + "; " +
                (obstacle.empty() ? "it is deleted after " + object.grace->end : obstacle));
  });
}

}  // namespace portcullis::background

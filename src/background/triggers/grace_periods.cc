#include "background/triggers/grace_periods.h"

#include <utility>
#include <vector>

#include "background/reports/events.h"
#include "background/triggers/decisions.h"
#include "go/time.h"

namespace portcullis::background {

std::string EndOfGracePeriod(const Environment& env) {
  return go::FormatRfc3339({NowSeconds() + static_cast<std::int64_t>(env.grace() / 1000), 0, 0});
}

GracePeriods::GracePeriods(Environment& env, std::function<void(const Owner&)> due)
    : env_(env), due_(std::move(due)), timer_(env.loop(), [this] { Check(); }) {}

bool GracePeriods::IsDue(const Period& period) const {
  return GraceLeft(period.since, env_.grace(), uv_now(env_.loop())) == 0;
}

std::map<std::string, bool> GracePeriods::Of(const Owner& owner) const {
  std::map<std::string, bool> out;
  if (const auto found = periods_.find(owner); found != periods_.end()) {
    for (const auto& [uid, period] : found->second) out[uid] = IsDue(period);
  }
  return out;
}

void GracePeriods::Begin(Period& period) {
  period.since = uv_now(env_.loop());
  period.end = EndOfGracePeriod(env_);
  period.is_told = false;
  timer_.StartWithin(env_.grace());
}

void GracePeriods::Learn(const PolicyEntry& policy, const Owner& owner, const RuleOutcome& outcome,
                         bool is_complete) {
  std::map<std::string, Period> old = std::exchange(periods_[owner], {});
  std::map<std::string, Period>& current = periods_[owner];
  for (const auto& [downstream, reason] : outcome.obsolete) {
    if (auto known = old.extract(downstream.uid); !known.empty()) {
      current.insert(std::move(known));
      continue;
    }
    Period& period = current[downstream.uid] = Period{downstream.ref, std::string(reason)};
    Begin(period);
    env_.log.Write(telemetry::Level::kWarning, "an object will be deleted",
                   {{"object", period.object.Describe()},
                    {"policy", policy.Describe()},
                    {"reason", reason},
                    {"after", period.end}});
    env_.events->Record({"kyverno-generate",
                         "PolicyError",
                         "None",
                         Subject::Of(policy),
                         {},
                         period.object.Describe() + " will be deleted after " + period.end +
                             ", because " + period.reason});
  }
  if (!is_complete) current.merge(old);
  if (current.empty()) periods_.erase(owner);
}

void GracePeriods::Retain(const std::function<bool(const Owner&)>& keep) {
  std::erase_if(periods_, [&](const auto& item) { return !keep(item.first); });
}

void GracePeriods::Restart() {
  for (auto& [owner, periods] : periods_) {
    for (auto& [uid, period] : periods) Begin(period);
  }
}

void GracePeriods::Check() {
  constexpr std::uint64_t kResolution = 250;  // bounds the number of passes
  std::vector<Owner> owners;
  for (auto& [owner, periods] : periods_) {
    for (auto& [uid, period] : periods) {
      if (period.is_told) continue;
      const std::uint64_t left = GraceLeft(period.since, env_.grace(), uv_now(env_.loop()));
      period.is_told = left == 0;
      period.is_told ? owners.push_back(owner) : timer_.StartWithin(left + kResolution);
    }
  }
  for (const Owner& owner : owners) due_(owner);
}

void GracePeriods::List(Backlog& out) const {
  for (const auto& [owner, periods] : periods_) {
    for (const auto& [uid, period] : periods)
      out.Add(BacklogState::kDeleting, owner.rule, period.object,
              period.reason + "; it is deleted after " + period.end);
  }
}

}  // namespace portcullis::background

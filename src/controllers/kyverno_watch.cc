#include "controllers/kyverno_watch.h"

#include "doc/accessors.h"
#include "doc/path.h"
#include "go/time.h"

namespace portcullis::controllers {

std::vector<std::string_view> KyvernoLeasesFor(const Selection& enabled) {
  std::vector<std::string_view> out;
  if (enabled.has_triggers()) out.emplace_back("kyverno-background-controller");
  if (enabled.reports) out.emplace_back("kyverno-reports-controller");
  if (enabled.cleanup || enabled.ttl) out.emplace_back("kyverno-cleanup-controller");
  return out;
}

std::int64_t SecondsHeld(const doc::Value& lease, std::int64_t now) {
  constexpr std::int64_t kClockSkewSeconds = 120;
  const doc::Value* spec = doc::Member(lease, "spec");
  if (spec == nullptr) return 0;
  const doc::Value* given = doc::Member(*spec, "leaseDurationSeconds");
  const std::int64_t seconds =
      given != nullptr && given->is_int() ? given->as_int() : kClockSkewSeconds;
  const auto renewed = go::ParseRfc3339(spec->StringAt("renewTime"), {});
  return renewed && renewed->seconds + seconds + kClockSkewSeconds > now ? seconds : 0;
}

KyvernoWatch::KyvernoWatch(kube::ApiClient& client, telemetry::Log& log,
                           std::function<void()> changed)
    : log_(log),
      changed_(std::move(changed)),
      loop_(client.loop()),
      complaints_(log, troubles_, "cannot tell whether Kyverno is running",
                  "Kyverno's Leases can be read again"),
      expiry_(loop_, [this] { Refresh(); }) {
  std::vector<std::string_view> names =
      KyvernoLeasesFor({.reports = true, .generate = true, .cleanup = true});
  names.push_back(kKyvernoAdmissionLease);
  const auto see = [this, &client](const doc::Value& lease, const SeenLease* before) {
    const auto renewed = go::ParseRfc3339(doc::MapAt(lease, "spec").StringAt("renewTime"), {});
    SeenLease seen{.renewed_seconds = renewed ? renewed->seconds : 0};
    // `renewTime` is the time of Kyverno's node. A renewal that the watch shows has happened just
    // now, whatever that time is.
    const bool is_renewal = before != nullptr && seen.renewed_seconds > before->renewed_seconds;
    const std::int64_t held =
        SecondsHeld(lease, is_renewal ? seen.renewed_seconds : client.clock().NowSeconds());
    seen.held_until = uv_now(loop_) + 1000 * static_cast<std::uint64_t>(held);
    return seen;
  };
  for (const std::string_view name : names) {
    leases_.emplace_back(client, complaints_,
                         kube::WatchTarget{.path = "/apis/coordination.k8s.io/v1/leases",
                                           .name = std::string(name),
                                           .sets_clock = true},
                         see, [this] { Refresh(); });
  }
}

void KyvernoWatch::Refresh() {
  const std::uint64_t now = uv_now(loop_);
  decltype(held_) held;
  for (const auto& informer : leases_) {
    const bool is_unavailable =
        informer.problem_status() == 403 || informer.problem_status() == 404;
    if (!is_known_ && !informer.is_synced() && !is_unavailable) return;
    for (const auto& [key, lease] : informer.entries()) {
      if (lease.stored.held_until <= now) continue;
      held.insert(key);
      expiry_.StartWithin(lease.stored.held_until - now);
    }
  }
  if (std::exchange(is_known_, true) && held == held_) return;
  for (const auto& [ns, name] : held) {
    if (!Holds(ns, name))
      log_.Write(telemetry::Level::kWarning, "Kyverno is running too",
                 {{"lease", std::string(ns).append("/").append(name)}});
  }
  held_ = std::move(held);
  changed_();
}

}  // namespace portcullis::controllers

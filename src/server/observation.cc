#include "server/observation.h"

#include <set>
#include <string>

#include "base/join.h"
#include "webhooks/post.h"

namespace portcullis::server {
namespace {

enum ObservedOutcome : std::uint8_t { kWouldAllow, kWouldDeny, kWouldMutate, kWouldNotKnow };
constexpr std::array<std::string_view, 4> kObservedNames = {"allow", "deny", "mutate", "unknown"};

}  // namespace

void Observation::Add(const webhooks::Reply& reply, bool has_verdict, bool is_complete,
                      telemetry::Log& log) {
  const ObservedOutcome outcome = [&] {
    if (!has_verdict) return kWouldNotKnow;
    if (!reply.answer.allowed) return kWouldDeny;
    if (reply.answer.mutated) return kWouldMutate;
    return is_complete ? kWouldAllow : kWouldNotKnow;
  }();
  counts_[outcome].fetch_add(1, std::memory_order_relaxed);
  if (outcome == kWouldAllow) return;
  // Messages and patches may quote a Secret, so only names are logged.
  std::set<std::string> policies;
  for (const policy::ResultRow& row : reply.answer.rows) {
    const bool objects =
        row.outcome == policy::Outcome::kFail || row.outcome == policy::Outcome::kError;
    if (outcome == kWouldMutate ? row.outcome == policy::Outcome::kPass : objects)
      policies.insert(row.policy->name);
  }
  const match::AdmissionRequest& request = reply.request;
  log.Write(telemetry::Level::kInfo, "observed a request",
            {{"outcome", kObservedNames[outcome]},
             {"policies", base::Join(policies, ",")},
             {"operation", match::OperationName(request.operation)},
             {"kind", request.kind.kind},
             {"namespace", request.ns},
             {"name", request.name},
             {"dryRun", request.dry_run},
             {"uid", request.uid}});
}

void Observation::AddMetrics(telemetry::MetricsText& out) const {
  out.Begin("portcullis_observed_requests_total", "counter",
            "Requests that --observe admitted unchanged, by the outcome that they would have had.");
  for (std::size_t i = 0; i < counts_.size(); ++i)
    out.Sample({{"outcome", kObservedNames[i]}}, static_cast<double>(counts_[i].load()));
}

}  // namespace portcullis::server

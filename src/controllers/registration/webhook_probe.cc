#include "controllers/registration/webhook_probe.h"

#include <algorithm>
#include <utility>

#include "webhooks/probe.h"

namespace portcullis::controllers {
namespace {

// The pause between probes, in milliseconds. A probe starts only with a round of the election, and
// rounds are two seconds apart, so there is a probe every ten seconds. Including its timeout, a
// failure is reported after at most 25 seconds.
constexpr std::uint64_t kProbePauseMilliseconds = 9'000;
constexpr std::uint64_t kProbeRetryPauseMilliseconds = 500;
// Probes must fail for this many milliseconds before that is reported, because a new replica takes
// some seconds to become an endpoint of the Service.
constexpr std::uint64_t kProbeGracePeriodMilliseconds = 9'000;

}  // namespace

WebhookProbe::WebhookProbe(Manager& manager, telemetry::Log& log, telemetry::Troubles& troubles,
                           Options options)
    : options_(std::move(options)),
      client_(manager.client()),
      election_(manager.election()),
      log_(log),
      complaints_(log, troubles, "the API server does not reach the webhook",
                  "the API server reaches the webhook again") {
  manager.OnBeat([this] { OnBeat(); });
  election_.Share("portcullis/webhook-called", std::bind_front(&WebhookProbe::Annotation, this));
}

WebhookProbe::~WebhookProbe() { client_.Cancel(call_); }

std::string WebhookProbe::Annotation(std::string_view stored) {
  lease_shows_failure_ = stored == "false";
  if (!leads_ || !election_.leads()) return std::string(stored);
  if (verdict_ == Verdict::kUnknown) return "unknown";
  return verdict_ == Verdict::kCalled ? "true" : "false";
}

// Runs after each round of the leader election, and sends a probe if one is due.
void WebhookProbe::OnBeat() {
  const bool has_led = std::exchange(leads_, election_.leads());
  if (!leads_ || election_.is_off()) {
    client_.Cancel(std::exchange(call_, 0));
    next_at_ = 0;
    return SetVerdict(Verdict::kUnknown);
  }
  // A change of leader must not make the policies look healthy.
  if (!has_led && lease_shows_failure_) SetVerdict(Verdict::kNotCalled);
  if (call_ != 0 || Now() < next_at_) return;
  if (!options_.is_registered()) return SetVerdict(Verdict::kUnknown);
  call_ = client_.Send(
      {.target =
           kube::CollectionPath("coordination.k8s.io", "v1", "leases", options_.ns) + "?dryRun=All",
       .method = "POST",
       .body = webhooks::ProbeLease(options_.name),
       .silence = 35'000},  // other products' webhooks may time out too
      std::bind_front(&WebhookProbe::OnAnswer, this));
}

void WebhookProbe::OnAnswer(const kube::ApiAnswer& answer) {
  call_ = 0;
  next_at_ = Now() + std::max(kProbePauseMilliseconds, answer.retry_after);
  if (webhooks::IsProbeAnswer(answer.problem, options_.name)) {
    has_logged_error_ = false;
    return SetVerdict(Verdict::kCalled);
  }
  // A conflict with an existing Lease is detected after admission, so it counts like a successful
  // dry run.
  if (!answer.ok() && !answer.is_conflict()) {
    if (!std::exchange(has_logged_error_, true)) {
      log_.Write(telemetry::Level::kWarning,
                 "cannot check whether the API server reaches the webhook",
                 {{"problem", answer.problem}});
    }
    if (verdict_ != Verdict::kNotCalled) SetVerdict(Verdict::kUnknown);
    return;
  }
  // If the platform has edited the webhook, that edit may be why the dry run did not reach it.
  if (options_.is_weakened()) return SetVerdict(Verdict::kUnknown);
  if (verdict_ == Verdict::kNotCalled) return;
  if (!unanswered_since_) unanswered_since_ = Now();
  next_at_ = Now() + kProbeRetryPauseMilliseconds;
  if (Now() - *unanswered_since_ >= kProbeGracePeriodMilliseconds) SetVerdict(Verdict::kNotCalled);
}

void WebhookProbe::SetVerdict(Verdict verdict) {
  unanswered_since_.reset();
  if (std::exchange(verdict_, verdict) == verdict) return;
  std::string problem;
  if (verdict == Verdict::kNotCalled) {
    problem = "the API server does not reach the webhook on port " + options_.port +
              ", so policies with failurePolicy Ignore are not enforced, and those with Fail deny "
              "every request that they match. The usual causes are a firewall or security group "
              "between the control plane and the nodes, a NetworkPolicy, a Pod network that the "
              "control plane cannot reach, a Service without ready Pods, and a certificate that "
              "the API server rejects. Open the port, or set the chart value containerPort (10250 "
              "on private GKE clusters) or hostNetwork. With --client-ca, the replicas' logs say "
              "if they refuse the API server's certificate";
  }
  const std::string what = "webhook " + webhooks::ProbeWebhookName(options_.name);
  verdict == Verdict::kUnknown ? complaints_.Forget(what) : complaints_.Tell(what, problem);
  options_.changed(problem);
}

}  // namespace portcullis::controllers

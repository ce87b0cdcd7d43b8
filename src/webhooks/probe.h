#ifndef PORTCULLIS_WEBHOOKS_PROBE_H_
#define PORTCULLIS_WEBHOOKS_PROBE_H_

// Implements the probe webhook, with which the leader proves that the API server calls Portcullis.
// The leader creates a Lease as a dry run, and whichever replica is called denies it. The webhook
// fails open, so an admitted dry run has reached no replica. All functions are pure.

#include <optional>
#include <string>
#include <string_view>

namespace portcullis::webhooks {

// During a rollout, the leader that probes and the replica that answers can run different versions,
// so this path must not change.
inline constexpr std::string_view kProbePath = "/policyvalidate/probe";
// The label of the probe's Lease. Its value is the name of the webhook configuration.
inline constexpr std::string_view kProbeLabel = "portcullis/probe";
inline constexpr int kProbeTimeoutSeconds = 3;

std::string ProbeWebhookName(std::string_view configuration);

// Returns the JSON of the Lease that the leader creates as a dry run.
std::string ProbeLease(std::string_view configuration);

// Returns the AdmissionReview that denies the probe, or nullopt if `body` cannot be a probe
// request.
std::optional<std::string> AnswerProbe(std::string_view body);

// Returns true if the API server's message reports the probe's denial. The message is needed
// because a Status has no field that names the webhook.
bool IsProbeAnswer(std::string_view message, std::string_view configuration);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_PROBE_H_

#ifndef PORTCULLIS_WEBHOOKS_PROBE_H_
#define PORTCULLIS_WEBHOOKS_PROBE_H_

// The webhook with which the leader proves that the API server calls us. The leader sends a dry run
// of a new Lease, and whichever replica is called denies it. The webhook fails open, so a dry run
// that is admitted has reached no replica. Pure functions.

#include <optional>
#include <string>
#include <string_view>

namespace portcullis::webhooks {

// Earlier releases deny a Lease at this path too, so they answer the probe during a rollout.
inline constexpr std::string_view kProbePath = "/policyvalidate/probe";
// On the Lease. Its value is the name of the webhook configuration.
inline constexpr std::string_view kProbeLabel = "portcullis/probe";
inline constexpr int kProbeTimeoutSeconds = 3;

std::string ProbeWebhookName(std::string_view configuration);

// The Lease of the dry run, as JSON.
std::string ProbeLease(std::string_view configuration);

// The AdmissionReview that denies the probe. Nullopt if `body` cannot be that of a probe.
std::optional<std::string> AnswerProbe(std::string_view body);

// Whether the API server's message reports that denial. Its Status has no field for the webhook.
bool IsProbeAnswer(std::string_view message, std::string_view configuration);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_PROBE_H_

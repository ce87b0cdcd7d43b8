#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_PROBE_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_PROBE_H_

// On the leader, checks periodically that the API server reaches the webhook (webhooks/probe.h).
// The result is stored in an annotation of the Lease, where `kubectl wait` and the next leader can
// read it. Use this class only on the event loop's thread.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "controllers/manager.h"
#include "kube/api_client.h"
#include "telemetry/complaints.h"

namespace portcullis::controllers {

class WebhookProbe {
 public:
  struct Options {
    std::string ns;
    std::string name;  // the name of the Service and of the webhook configuration
    std::string port;  // the port on which the replicas listen
    // These functions return true if the probe's webhook is registered, and if the API server has
    // weakened that webhook.
    std::function<bool()> is_registered;
    std::function<bool()> is_weakened;
    // This function is called with a description when the API server stops reaching the webhook,
    // and with an empty text when that problem ends.
    std::function<void(const std::string& problem)> changed;
  };

  // All references must outlive the probe. `troubles` has an entry while the API server does not
  // reach the webhook.
  WebhookProbe(Manager& manager, telemetry::Log& log, telemetry::Troubles& troubles,
               Options options);
  ~WebhookProbe();
  WebhookProbe(const WebhookProbe&) = delete;
  WebhookProbe& operator=(const WebhookProbe&) = delete;

 private:
  enum class Verdict : std::uint8_t { kUnknown, kCalled, kNotCalled };

  // Runs after each round of the leader election, and sends a probe if one is due.
  void OnBeat();
  void OnAnswer(const kube::ApiAnswer& answer);
  void SetVerdict(Verdict verdict);
  std::string Annotation(std::string_view stored);
  std::uint64_t Now() const { return uv_now(client_.loop()); }

  const Options options_;
  kube::ApiClient& client_;
  kube::Election& election_;
  telemetry::Log& log_;
  telemetry::Complaints complaints_;
  kube::ApiClient::CallId call_ = 0;
  Verdict verdict_ = Verdict::kUnknown;
  bool leads_ = false;
  bool lease_shows_failure_ = false;
  bool has_logged_error_ = false;  // True if the error of an inconclusive dry run has been logged.
  std::uint64_t next_at_ = 0;      // when the next probe is due, on the event loop's clock
  std::optional<std::uint64_t> unanswered_since_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_PROBE_H_

#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_PROBE_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_PROBE_H_

// Lets the leader check again and again that the API server reaches the webhook (webhooks/probe.h).
// The result is kept in an annotation of the Lease, where `kubectl wait` and the next leader find
// it. Thread of the loop only.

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
    std::string name;  // of the Service and the webhook configuration
    std::string port;  // on which the replicas listen
    // Whether the API server has the probe's webhook, and whether it has weakened it.
    std::function<bool()> is_registered;
    std::function<bool()> is_weakened;
    // Gets a description when the calls begin to fail, and an empty text when that is over.
    std::function<void(const std::string& problem)> changed;
  };

  // All references are borrowed. `troubles` has an entry while the calls fail.
  WebhookProbe(Manager& manager, telemetry::Log& log, telemetry::Troubles& troubles,
               Options options);
  ~WebhookProbe();
  WebhookProbe(const WebhookProbe&) = delete;
  WebhookProbe& operator=(const WebhookProbe&) = delete;

 private:
  enum class Verdict : std::uint8_t { kUnknown, kCalled, kNotCalled };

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
  bool has_logged_error_ = false;  // of a dry run that says nothing about the webhook
  std::uint64_t next_at_ = 0;      // milliseconds of the loop's clock
  std::optional<std::uint64_t> unanswered_since_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_PROBE_H_

#ifndef PORTCULLIS_BACKGROUND_SWITCHES_H_
#define PORTCULLIS_BACKGROUND_SWITCHES_H_

// Polls the annotations with which an operator pauses the controllers or retries failed work. They
// are on the Lease of the webhooks, beside the emergency stop. --pause-controllers and a running
// Kyverno pause the controllers too. Use it only on the event loop's thread.

#include <functional>
#include <string>
#include <string_view>

#include "background/environment.h"
#include "kube/lease.h"

namespace portcullis::background {

// Whenever this annotation gets a new value, all failed triggers are retried.
inline constexpr std::string_view kRetryAnnotation = "portcullis/retry-triggers";
// The leader sets this annotation of the controllers' own Lease to "true" while it is paused, for
// whatever reason. It only informs `portcullis triggers`.
inline constexpr std::string_view kPausedAnnotation = "portcullis/leader-is-paused";

class Switches {
 public:
  // `toggled` runs after Environment::paused has changed.
  Switches(Environment& env, std::function<void()> toggled, std::function<void()> retry);
  ~Switches() { env_.client.api().Cancel(call_); }
  Switches(const Switches&) = delete;
  Switches& operator=(const Switches&) = delete;

  // Returns true once it is known whether to pause. Until then, the controllers are paused.
  bool is_known() const { return is_known_; }

 private:
  void Read();
  void OnAnswer(const kube::ApiAnswer& answer);

  Environment& env_;
  const std::function<void()> toggled_;
  const std::function<void()> retry_;
  const std::string path_;
  kube::Lease lease_;  // only read
  net::Timer timer_;
  kube::ApiClient::CallId call_ = 0;
  unsigned refusals_ = 0;  // 403 responses to the first read
  bool is_known_ = false;
  std::string last_retry_;
};

// The path of the Lease that has the annotations.
std::string SwitchesPath(const std::string& ns, const std::string& name);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_SWITCHES_H_

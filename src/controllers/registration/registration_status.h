#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_REGISTRATION_STATUS_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_REGISTRATION_STATUS_H_

// The state of the webhook registration, which health probes and metrics read. It is thread-safe.

#include <atomic>
#include <string>

#include "telemetry/complaints.h"

namespace portcullis::controllers {

struct RegistrationStatus {
  // True if this process registers webhooks. If not, the other fields are unused.
  std::atomic<bool> wanted{false};
  // True once the webhook registration no longer keeps this replica from being ready. It is never
  // reset.
  std::atomic<bool> done{false};
  std::atomic<bool> leads{false};   // this replica writes the configurations
  std::atomic<bool> is_off{false};  // a user has switched the webhooks off
  // The problems that keep the webhook configurations from being as they should.
  telemetry::Troubles troubles;
  telemetry::Troubles weakened;    // the webhooks that the API server weakens as it stores them
  telemetry::Troubles not_called;  // has an entry while the API server does not reach the webhook
  std::string port;  // The port on which the server listens. It is set before any thread starts.
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_REGISTRATION_STATUS_H_

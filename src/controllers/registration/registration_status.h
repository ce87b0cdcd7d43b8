#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_REGISTRATION_STATUS_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_REGISTRATION_STATUS_H_

// The state of a Registration, for probes and metrics. Thread-safe.

#include <atomic>
#include <string>

#include "telemetry/complaints.h"

namespace portcullis::controllers {

struct RegistrationStatus {
  std::atomic<bool> wanted{false};  // otherwise nothing else matters
  std::atomic<bool> done{false};    // they ask, or refuse to
  std::atomic<bool> leads{false};   // this replica writes the configurations
  std::atomic<bool> is_off{false};  // somebody has switched the webhooks off
  telemetry::Troubles troubles;     // what keeps them from being as they should
  telemetry::Troubles weakened;     // the webhooks that the API server weakens as it stores them
  telemetry::Troubles not_called;   // has an entry while the API server does not reach the webhook
  std::string port;                 // on which the server listens; set before any thread starts
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_REGISTRATION_STATUS_H_

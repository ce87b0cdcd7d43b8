#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_REJECTED_CONDITIONS_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_REJECTED_CONDITIONS_H_

// The match conditions of policies that an API server has rejected in a webhook configuration, for
// example because they use a CEL function that it does not know yet. Only those are left out: the
// webhook is then asked more often, and the server evaluates the condition. Not thread-safe.

#include <map>
#include <string>

#include "doc/value.h"

namespace portcullis::controllers {

class RejectedConditions {
 public:
  // `status` is the API server's response to `sent`, a configuration as JSON. Returns whether it
  // blames a policy's condition that was not known to be rejected.
  bool Learn(const std::string& sent, const doc::Value& status);
  // The configuration (JSON, or empty) without the rejected conditions. Forgets those that it does
  // not have.
  std::string Without(const std::string& configuration);
  // What is left out and why; empty if nothing is.
  std::string Describe() const;

 private:
  std::map<std::string, std::string> reasons_;  // by expression
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_REJECTED_CONDITIONS_H_

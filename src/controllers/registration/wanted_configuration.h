#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_WANTED_CONFIGURATION_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_WANTED_CONFIGURATION_H_

// One webhook configuration that the loaded policies need, either whole or without some of its
// parts (refusal_search.h). Configurations are JSON texts, and an empty text means no
// configuration. The object is immutable.

#include <memory>
#include <set>
#include <string>

#include "controllers/loaded_state.h"
#include "controllers/registration/own_webhooks.h"
#include "controllers/registration/refusal_search.h"

namespace portcullis::controllers {

class WantedConfiguration {
 public:
  // Creates the state in which no configuration should exist.
  WantedConfiguration() = default;
  // If `fails_open` is true, every webhook gets failurePolicy Ignore.
  WantedConfiguration(std::shared_ptr<const LoadedState> state, const WebhookKind& kind,
                      bool fails_open);

  const std::shared_ptr<const LoadedState>& state() const { return state_; }
  const std::string& whole() const { return whole_; }
  // Returns the policies that need a webhook in this configuration.
  std::set<std::string> Policies() const;
  // Returns the configuration without the omitted parts, even if no webhook is left. `stored` is
  // the stored configuration to which Omission::Form::kAsStored refers.
  std::string Without(const Omissions& omissions, const std::string& stored) const;

  // Returns a text that changes whenever the part does, or an empty text if the configuration has
  // no such part.
  std::string Fingerprint(const ConfigurationPart& part) const;
  // Returns the name of the part for use in messages.
  std::string Describe(const ConfigurationPart& part) const;
  // Returns the options for a search among the parts that are not `known` to be refused. Parts that
  // have a webhook in `stored` are tried first, so that new parts get the blame if the whole
  // configuration exceeds a limit.
  RefusalSearch::Options SearchAmongOthers(const Omissions& known, const std::string& stored) const;
  // Returns the options for a search that tries each of the `known` parts again.
  RefusalSearch::Options SearchAgain(const Omissions& known, const std::string& stored) const;

 private:
  RefusalSearch::Options SearchOptions(const Omissions& known, const std::string& stored) const;

  std::shared_ptr<const LoadedState> state_;
  bool mutating_ = false;
  bool fails_open_ = false;
  std::string whole_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_WANTED_CONFIGURATION_H_

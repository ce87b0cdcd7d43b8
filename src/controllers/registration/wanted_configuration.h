#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_WANTED_CONFIGURATION_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_WANTED_CONFIGURATION_H_

// One webhook configuration that the loaded policies need: whole, or without some of its parts
// (refusal_search.h). Configurations are JSON texts, and an empty text is none. Immutable.

#include <memory>
#include <set>
#include <string>

#include "controllers/loaded_state.h"
#include "controllers/registration/own_webhooks.h"
#include "controllers/registration/refusal_search.h"

namespace portcullis::controllers {

class WantedConfiguration {
 public:
  // No configuration is wanted.
  WantedConfiguration() = default;
  // `fails_open`: every webhook gets failurePolicy Ignore.
  WantedConfiguration(std::shared_ptr<const LoadedState> state, const WebhookKind& kind,
                      bool fails_open);

  const std::shared_ptr<const LoadedState>& state() const { return state_; }
  const std::string& whole() const { return whole_; }
  // The policies that need a webhook in it.
  std::set<std::string> Policies() const;
  // The configuration without these parts, even if no webhook is left. `stored` is the one that
  // Omission::Form::kAsStored refers to.
  std::string Without(const Omissions& omissions, const std::string& stored) const;

  // A text that changes when the part does; empty if the configuration has no such part.
  std::string Fingerprint(const ConfigurationPart& part) const;
  // How messages name the part.
  std::string Describe(const ConfigurationPart& part) const;
  // A search among the parts that are not `known` to be refused. Those with a webhook in `stored`
  // are tried first, so that a limit on the whole configuration is blamed on newcomers.
  RefusalSearch::Options SearchAmongOthers(const Omissions& known, const std::string& stored) const;
  // A search that tries each of the `known` parts again.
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

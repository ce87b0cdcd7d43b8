#ifndef PORTCULLIS_CONTROLLERS_REQUIREMENTS_GAPS_H_
#define PORTCULLIS_CONTROLLERS_REQUIREMENTS_GAPS_H_

// Compares what a policy needs with what a running installation has. The functions are pure, apart
// from the callbacks that the caller passes.

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "controllers/requirements/requirements.h"
#include "registry/options.h"

namespace portcullis::controllers {

struct Installed {
  Selection enabled;
  registry::Options registry;
  const schema::TypeTable* types = nullptr;
  // Returns why a lookup would fail, or an empty string if it would work. `is_namespaced` is about
  // the policy that makes the lookup.
  std::function<std::string(const Requirement&, bool is_namespaced)> why_unreadable;
  // Returns what the GlobalContextEntry of this name needs, or nullopt if there is no such entry.
  std::function<std::optional<PolicyRequirements>(const std::string&)> needs_of_entry;
  // The next two are the users whose permissions are checked. An empty name stands for the user of
  // this process.
  std::string controllers_account;
  std::string cleanup_account;
  bool kyverno_compat = false;
  bool authenticates_reviews = false;
  bool secret_parameters = false;  // --secret-parameters
};

struct Gaps {
  std::string refusal;  // Why Kyverno would deny the policy. It is empty if Kyverno would admit it.
  std::set<std::string> problems;  // The problems for which the policy only gets a warning.
  // Sentences that say which chart values to add. The values without a risk come first, and then
  // there is one sentence for each risk.
  std::vector<std::string> remedies;
};

// Returns what the installation lacks for the policy. `is_denied` must return false if the API
// server gives no answer. `user` is the name of the controllers' account in messages.
Gaps FindGaps(const PolicyRequirements& needs, const Installed& installed, std::string_view user,
              const std::function<bool(const PermissionReview&)>& is_denied);

// Returns false if no entry of --allow-http can allow `host`, which is HOST or HOST:PORT.
bool MayAllowHost(const std::vector<std::string>& entries, const std::string& host);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REQUIREMENTS_GAPS_H_

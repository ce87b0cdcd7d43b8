#ifndef PORTCULLIS_CONTROLLERS_REQUIREMENTS_GAPS_H_
#define PORTCULLIS_CONTROLLERS_REQUIREMENTS_GAPS_H_

// Compares what a policy needs with what a running installation has. Pure, apart from the functions
// that the caller passes.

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
  // Why a lookup would fail in a policy that is namespaced or not; empty if it would not.
  std::function<std::string(const Requirement&, bool is_namespaced)> why_unreadable;
  // What the GlobalContextEntry of this name needs; nullopt if there is none.
  std::function<std::optional<PolicyRequirements>(const std::string&)> needs_of_entry;
  // The users whose permissions count. Empty: this process.
  std::string controllers_account;
  std::string cleanup_account;
  bool kyverno_compat = false;
  bool authenticates_reviews = false;
};

struct Gaps {
  std::string refusal;             // why Kyverno would deny the policy; empty if it would not
  std::set<std::string> problems;  // the others
  // Which chart values to add: first those without a risk, and then those of each risk.
  std::vector<std::string> remedies;
};

// `is_denied` says false if it has no answer. `user` is the controllers' account, for messages.
Gaps FindGaps(const PolicyRequirements& needs, const Installed& installed, std::string_view user,
              const std::function<bool(const PermissionReview&)>& is_denied);

// False if no entry of --allow-http can allow HOST or HOST:PORT.
bool MayAllowHost(const std::vector<std::string>& entries, const std::string& host);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REQUIREMENTS_GAPS_H_

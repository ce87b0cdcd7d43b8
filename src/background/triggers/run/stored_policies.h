#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_STORED_POLICIES_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_STORED_POLICIES_H_

// Finds the policies and exceptions that the API server has stored, but this process has not
// loaded. Its watches may lag, and a policy may not compile. A sweep must not delete what such a
// policy could want. Calls block on the API server.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "background/evaluator.h"

namespace portcullis::background {

// Each list is read once, so use a new instance for each pass of a sweep.
class StoredPolicies {
 public:
  // `client` and `catalog` are borrowed.
  StoredPolicies(ClusterClient& client, const Catalog& catalog)
      : client_(client), catalog_(catalog) {}

  // Reads the policies that may keep an object of the rule with this ID. Call it before the next
  // two methods.
  base::Result<void> ReadFor(const std::string& rule);
  // Returns the generate rules of the stored policies that are not loaded in their present version.
  const std::vector<TriggerRule>& unloaded() const { return unloaded_; }
  // Returns true if the loaded rule is the stored one, or comes from a file.
  bool IsCurrent(const TriggerRule& rule) const {
    return rule.policy->uid.empty() || current_.contains(rule.policy->uid);
  }
  // Returns true if a new exception names the rule's policy, and has yet to be loaded.
  base::Result<bool> AwaitsException(const TriggerRule& rule);

 private:
  // Reads each object of the kind whose metadata `is_loaded` does not recognize.
  base::Result<std::vector<doc::Value>> ReadUnloaded(
      std::string_view group, std::string_view plural, const std::string& ns,
      const std::function<bool(const doc::Value&)>& is_loaded);
  base::Result<void> ReadScope(const std::string& ns);

  ClusterClient& client_;
  const Catalog& catalog_;
  base::Arena arena_;
  // The namespaces whose policies have been read. "" stands for the cluster-wide policies.
  std::set<std::string> scopes_;
  // The UIDs of the policies that are loaded as they are stored.
  std::set<std::string> current_;
  std::vector<TriggerRule> unloaded_;
  std::optional<std::vector<doc::Value>> exceptions_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_STORED_POLICIES_H_

#ifndef PORTCULLIS_MIGRATE_SLEEPING_POLICIES_H_
#define PORTCULLIS_MIGRATE_SLEEPING_POLICIES_H_

// Kyverno 1.20 leaves stored classic policies and exceptions asleep, and Portcullis would wake
// them. So no step starts or stops one until the user has accepted it
// (docs/migrating-from-kyverno.md). One thread; reading blocks.

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "migrate/installation.h"
#include "migrate/status.h"

namespace portcullis::migrate {

// Files of a plan, with one line such as "Policy shop/no-latest" for each object.
inline constexpr std::string_view kSleepingFile = "sleeping-policies.txt";
inline constexpr std::string_view kAcceptedFile = "accepted-policies.txt";

// The classic policies and exceptions that Kyverno does not run.
class SleepingPolicies {
 public:
  // `directory` is that of the plan, and may be empty. The documents live in `arena`.
  static base::Result<SleepingPolicies> Read(background::ClusterClient& client,
                                             const Kyverno& kyverno, const std::string& directory,
                                             base::Arena& arena);

  struct Entry {
    Value document;
    bool is_accepted = false;
  };
  // By description, as in the two files.
  const std::map<std::string, Entry, std::less<>>& all() const { return all_; }
  bool Has(std::string_view description) const { return all_.contains(description); }
  std::vector<std::string> Unaccepted() const;

 private:
  std::map<std::string, Entry, std::less<>> all_;
};

// Whether Portcullis enforces alone, so that classic policies run already.
bool HasCutOver(const Installation& found);

// Why the step would start or stop a classic policy unasked.
base::Result<std::vector<std::string>> SleepingObstacles(background::ClusterClient& client,
                                                         const Installation& found, Step step,
                                                         const std::string& directory);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_SLEEPING_POLICIES_H_

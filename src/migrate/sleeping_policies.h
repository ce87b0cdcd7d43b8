#ifndef PORTCULLIS_MIGRATE_SLEEPING_POLICIES_H_
#define PORTCULLIS_MIGRATE_SLEEPING_POLICIES_H_

// Kyverno 1.20 does not run the classic policies and exceptions that are still stored, and a flag
// can switch its namespaced CEL policies off. We call all those sleeping. Portcullis would run
// them. So no step of a migration starts or stops one until the user has accepted it
// (docs/migrating-from-kyverno.md). The class is not thread-safe, and reading blocks on the API
// server.

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "migrate/installation.h"
#include "migrate/status.h"

namespace portcullis::migrate {

// The names of two files of a plan. Each has one line for each policy or exception, such as "Policy
// shop/no-latest".
inline constexpr std::string_view kSleepingFile = "sleeping-policies.txt";
inline constexpr std::string_view kAcceptedFile = "accepted-policies.txt";

// The policies and exceptions that Kyverno does not run.
class SleepingPolicies {
 public:
  // `directory` is the plan's directory, and may be empty. The documents live in `arena`.
  static base::Result<SleepingPolicies> Read(background::ClusterClient& client,
                                             const Kyverno& kyverno, const std::string& directory,
                                             base::Arena& arena);

  struct Entry {
    Value document;
    bool is_accepted = false;
    // The subject of a sentence that continues "do not run it".
    std::string_view who;
  };
  // Returns the entries by their description, which is their line in the plan's files.
  const std::map<std::string, Entry, std::less<>>& all() const { return all_; }
  bool Has(std::string_view description) const { return all_.contains(description); }
  std::vector<std::string> Unaccepted() const;

 private:
  std::map<std::string, Entry, std::less<>> all_;
};

// Returns whether Portcullis enforces alone, so that the sleeping policies already run.
bool HasCutOver(const Installation& found);

// Returns a reason if the step would start or stop a sleeping policy that the user has not
// accepted.
base::Result<std::vector<std::string>> SleepingObstacles(background::ClusterClient& client,
                                                         const Installation& found, Step step,
                                                         const std::string& directory);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_SLEEPING_POLICIES_H_

#ifndef PORTCULLIS_MIGRATE_LEFTOVERS_H_
#define PORTCULLIS_MIGRATE_LEFTOVERS_H_

// Finds the objects that the uninstall of Kyverno deletes, and those that it keeps. FindLeftovers
// blocks on the API server.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

// Returns NAMESPACE/RESOURCE/NAME. The namespace is empty for a cluster-scoped object.
std::string LeftoverEntry(std::string_view ns, std::string_view resource, std::string_view name);

struct Leftovers {
  // The objects to delete, apart from the Deployments, in the form of LeftoverEntry.
  std::set<std::string> objects;
  // The objects that came with Kyverno and must stay, apart from the CRDs.
  std::set<std::string> kept;
  std::vector<std::string> work_items;    // resources whose objects only Kyverno reads
  std::vector<std::string> policy_kinds;  // resources to back up
};

base::Result<Leftovers> FindLeftovers(const Survey& survey, Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_LEFTOVERS_H_

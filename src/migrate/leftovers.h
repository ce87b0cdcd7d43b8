#ifndef PORTCULLIS_MIGRATE_LEFTOVERS_H_
#define PORTCULLIS_MIGRATE_LEFTOVERS_H_

// What the uninstall of Kyverno deletes, and what it keeps in Kyverno's namespace. Blocks.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

// NAMESPACE/RESOURCE/NAME. The first is empty for a cluster-scoped object.
std::string LeftoverEntry(std::string_view ns, std::string_view resource, std::string_view name);

struct Leftovers {
  std::set<std::string> objects;          // to delete, as entries; without the Deployments
  std::set<std::string> kept;             // what came with Kyverno and must stay; without the CRDs
  std::vector<std::string> work_items;    // resources whose objects only Kyverno reads
  std::vector<std::string> policy_kinds;  // resources to back up
};

base::Result<Leftovers> FindLeftovers(const Survey& survey, Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_LEFTOVERS_H_

#ifndef PORTCULLIS_MIGRATE_LEFTOVERS_H_
#define PORTCULLIS_MIGRATE_LEFTOVERS_H_

// What the uninstall of Kyverno deletes, and what it keeps in Kyverno's namespace. Blocks.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

struct Leftovers {
  // "services/kyverno-svc" by namespace, which is empty for cluster-scoped objects. Without the
  // Deployments.
  std::map<std::string, std::set<std::string>> objects;
  std::vector<std::string> work_items;    // resources whose objects only Kyverno reads
  std::vector<std::string> policy_kinds;  // resources to back up
  std::vector<std::string> definitions;   // the names of the CRDs that must stay
};

base::Result<Leftovers> FindLeftovers(const Survey& survey, Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_LEFTOVERS_H_

#ifndef PORTCULLIS_MIGRATE_PERMISSIONS_H_
#define PORTCULLIS_MIGRATE_PERMISSIONS_H_

// Chooses the lookups and RBAC rules that the policies of an installation need under Portcullis. It
// grants nothing that Kyverno could not do, except for watching triggers and synchronized objects.
// The functions are pure.

#include <set>
#include <string>
#include <vector>

#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

struct LookUps {
  std::set<std::string> granted;  // the chart's `lookUp`
  // The entries that go only into the flag --look-up, because Kyverno may read just some named
  // objects, which the copied bindings grant.
  std::set<std::string> allowed;
  // The resources of `granted` and `allowed` that policies name explicitly.
  std::set<std::string> named;
  std::set<std::string> parameters;  // the chart's `parameters`
};
LookUps ChooseLookUps(const Survey& survey, Findings& findings);

// Returns the chart value `rules` for the controllers that replace one of Kyverno's components.
std::vector<Value> ChooseRules(const Survey& survey, Component component, base::Arena& arena,
                               Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_PERMISSIONS_H_

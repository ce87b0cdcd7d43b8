#ifndef PORTCULLIS_MIGRATE_PERMISSIONS_H_
#define PORTCULLIS_MIGRATE_PERMISSIONS_H_

// The lookups and RBAC rules that the policies of an installation need under Portcullis. Nothing is
// granted that Kyverno could not do, except for watching triggers. Pure functions.

#include <set>
#include <string>
#include <vector>

#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

struct LookUps {
  std::set<std::string> granted;     // the chart's `lookUp`
  std::set<std::string> allowed;     // for --look-up alone: the copied bindings grant some objects
  std::set<std::string> named;       // the resources among both that policies name
  std::set<std::string> parameters;  // the chart's `parameters`
};
LookUps ChooseLookUps(const Survey& survey, Findings& findings);

// The `rules` of the controllers that replace a component.
std::vector<Value> ChooseRules(const Survey& survey, Component component, base::Arena& arena,
                               Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_PERMISSIONS_H_

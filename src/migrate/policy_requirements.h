#ifndef PORTCULLIS_MIGRATE_POLICY_REQUIREMENTS_H_
#define PORTCULLIS_MIGRATE_POLICY_REQUIREMENTS_H_

// Applies to a plan the requirements from which `create chart-values` writes its values
// (docs/reference/migrate.md, "Findings"). The functions are pure, unless they say that they block.

#include <string>
#include <vector>

#include "controllers/requirements/chart_grants.h"
#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

// Returns the entries that the policies need in the chart's lists, and reports those that the plan
// withholds. It leaves out lookups and RBAC rules, which permissions.h limits to what Kyverno has.
std::vector<controllers::ChartGrant> ChooseGrants(const Survey& survey, Findings& findings);

// Returns the resources that belong in the chart value `triggerReads`, but that the installed
// webhook may not get. It blocks on the API server.
base::Result<std::vector<std::string>> MissingTriggerReads(const Survey& survey,
                                                           const Program& installed);

// Adds a note for each warning that `kubectl apply` would give about a rule that reads the
// requester, because nobody applies the policies again during a migration.
void FindRequesterWarnings(const Survey& survey, Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_POLICY_REQUIREMENTS_H_

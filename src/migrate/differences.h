#ifndef PORTCULLIS_MIGRATE_DIFFERENCES_H_
#define PORTCULLIS_MIGRATE_DIFFERENCES_H_

// Finds what would behave differently under Portcullis, as far as Kyverno's settings and the
// policies show it (docs/differences.md). The functions block on the API server.

#include <string>
#include <utility>
#include <vector>

#include "migrate/findings.h"
#include "migrate/policy_findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

// Returns the Kyverno policies that do not load, each with its first error.
std::vector<std::pair<std::string, std::string>> BrokenPolicies(const Survey& survey);

base::Result<void> FindSettingDifferences(const Survey& survey, Findings& findings);

// Reports each binding of a native policy whose parameter is a webhook configuration of Kyverno.
base::Result<void> FindWebhookParameters(const Survey& survey, Findings& findings);

base::Result<void> FindPolicyDifferences(const Survey& survey, const Examples& examples,
                                         Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_DIFFERENCES_H_

#ifndef PORTCULLIS_MIGRATE_CHART_ADMISSION_H_
#define PORTCULLIS_MIGRATE_CHART_ADMISSION_H_

// Checks whether the installed policies admit the objects of the Portcullis chart, and what they
// generate for those objects. Helm creates them while Kyverno still enforces
// (docs/reference/migrate.md). The function blocks on the API server.

#include <string>
#include <vector>

#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

// `manifests` are the texts that Helm has rendered.
base::Result<void> CheckChartAdmission(const Survey& survey,
                                       const std::vector<std::string>& manifests,
                                       Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_CHART_ADMISSION_H_

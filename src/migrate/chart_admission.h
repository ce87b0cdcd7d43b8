#ifndef PORTCULLIS_MIGRATE_CHART_ADMISSION_H_
#define PORTCULLIS_MIGRATE_CHART_ADMISSION_H_

// Whether the installed policies admit the objects of our own chart, which Helm creates while
// Kyverno still enforces, and what they generate for them (docs/reference/migrate.md). Blocks.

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

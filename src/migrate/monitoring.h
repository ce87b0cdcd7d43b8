#ifndef PORTCULLIS_MIGRATE_MONITORING_H_
#define PORTCULLIS_MIGRATE_MONITORING_H_

// What monitors Kyverno goes on monitoring Portcullis, or is a finding (docs/reference/migrate.md).

#include "migrate/findings.h"
#include "migrate/queries.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

// `values` with serviceMonitor, prometheusRule and grafanaDashboard. Blocks.
base::Result<Value> WithMonitoring(const Survey& survey, const Value& values, base::Arena& arena,
                                   Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_MONITORING_H_

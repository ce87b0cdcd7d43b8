#ifndef PORTCULLIS_MIGRATE_MONITORING_H_
#define PORTCULLIS_MIGRATE_MONITORING_H_

// Carries the monitors, alerts and dashboards of Kyverno over to Portcullis, and reports those that
// it cannot carry over (docs/reference/migrate.md).

#include "migrate/findings.h"
#include "migrate/queries.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

// Returns `values` with the chart values serviceMonitor, prometheusRule and grafanaDashboard added
// where they are needed. It blocks on the API server.
base::Result<Value> WithMonitoring(const Survey& survey, const Value& values, base::Arena& arena,
                                   Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_MONITORING_H_

#ifndef PORTCULLIS_MIGRATE_MONITORING_H_
#define PORTCULLIS_MIGRATE_MONITORING_H_

// What monitors Kyverno goes on monitoring Portcullis, or is a finding (docs/migrate.md).

#include <set>
#include <string>
#include <string_view>

#include "migrate/findings.h"
#include "migrate/survey.h"

namespace portcullis::migrate {

// What a PromQL query uses of Kyverno that Portcullis lacks: metrics, labels, and as label values
// the `targets`, which are the names of Kyverno's Services and Deployments.
std::set<std::string> MissingIn(std::string_view query, const std::set<std::string>& targets);

// `values` with serviceMonitor, prometheusRule and grafanaDashboard. Blocks.
base::Result<Value> WithMonitoring(const Survey& survey, const Value& values, base::Arena& arena,
                                   Findings& findings);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_MONITORING_H_

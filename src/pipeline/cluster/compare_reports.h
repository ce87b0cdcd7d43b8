#ifndef PORTCULLIS_PIPELINE_CLUSTER_COMPARE_REPORTS_H_
#define PORTCULLIS_PIPELINE_CLUSTER_COMPARE_REPORTS_H_

// Reads a cluster's stored policy reports and its objects into a ReportComparison. Anything that
// cannot be read is reported as an error of the run.

#include <cstdint>
#include <functional>
#include <span>

#include "migrate/report_comparison.h"
#include "pipeline/cluster/live_cluster.h"

namespace portcullis::pipeline {

enum class StoredReports : std::uint8_t {
  kRead,
  kIncomplete,  // Some reports could not be read, so differences would mislead.
  kNotServed,
};
StoredReports ReadReports(LiveCluster& cluster, migrate::ReportComparison& comparison);

// Additional work that CompareObjects does on the objects that it scans.
struct ScanExtras {
  // Selects policies that are not scanned, but whose objects must be visited too.
  LiveCluster::PolicyFilter also_needs;
  std::function<base::Result<void>(const background::ApiResource&, const doc::Value&,
                                   std::span<const background::Finding>)>
      visit;
};
void CompareObjects(LiveCluster& cluster, migrate::ReportComparison& comparison,
                    const ScanExtras& extras = {});

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CLUSTER_COMPARE_REPORTS_H_

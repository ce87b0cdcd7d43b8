#ifndef PORTCULLIS_PIPELINE_CLUSTER_COMPARE_REPORTS_H_
#define PORTCULLIS_PIPELINE_CLUSTER_COMPARE_REPORTS_H_

// Feeds a report comparison from a cluster. What cannot be read becomes an error of the run.

#include <cstdint>
#include <functional>
#include <span>

#include "migrate/report_comparison.h"
#include "pipeline/cluster/live_cluster.h"

namespace portcullis::pipeline {

enum class StoredReports : std::uint8_t {
  kRead,
  kIncomplete,  // differences would be misleading
  kNotServed,
};
StoredReports ReadReports(LiveCluster& cluster, migrate::ReportComparison& comparison);

// More to do with the objects of the scan.
struct ScanExtras {
  LiveCluster::PolicyFilter also_needs;  // the objects of policies that are not scanned
  std::function<base::Result<void>(const background::ApiResource&, const doc::Value&,
                                   std::span<const background::Finding>)>
      visit;
};
void CompareObjects(LiveCluster& cluster, migrate::ReportComparison& comparison,
                    const ScanExtras& extras = {});

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CLUSTER_COMPARE_REPORTS_H_

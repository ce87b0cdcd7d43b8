#include "pipeline/cluster/compare_reports.h"

#include <vector>

#include "background/reports/report_sync.h"

namespace portcullis::pipeline {

StoredReports ReadReports(LiveCluster& cluster, migrate::ReportComparison& comparison) {
  bool is_served = false;
  bool is_complete = true;
  const auto add = [&](const auto&, const doc::Value& report) { comparison.AddReport(report); };
  for (const bool open_reports : {false, true}) {
    controllers::Tuning tuning;
    tuning.open_reports = open_reports;
    for (const bool namespaced : {true, false}) {
      const auto resource =
          background::ReportResource(*cluster.client().resources(), tuning, namespaced);
      if (resource == nullptr) continue;
      is_served = true;
      is_complete = cluster.List(*resource, add) && is_complete;
    }
  }
  if (!is_served) return StoredReports::kNotServed;
  return is_complete ? StoredReports::kRead : StoredReports::kIncomplete;
}

void CompareObjects(LiveCluster& cluster, migrate::ReportComparison& comparison,
                    const ScanExtras& extras) {
  background::Evaluator evaluator(cluster.client(), cluster.view(),
                                  background::Evaluator::Use::kReport);
  const auto visit = [&](const background::ApiResource& resource, const doc::Value& object) {
    std::vector<background::Finding> findings;
    auto scanned = ScanObject(evaluator, comparison.tuning(), resource, object, findings);
    cluster.ReportDeniedLookups(evaluator);
    if (scanned.ok() && extras.visit) scanned = extras.visit(resource, object, findings);
    if (scanned.ok()) return comparison.AddObject(object, findings);
    comparison.SkipObject(object);
    cluster.ReportFailure(object, scanned.TakeError());
  };
  const auto is_wanted = [&](const background::PolicyEntry& policy) {
    return IsScanned(policy, comparison.tuning()) ||
           (extras.also_needs && extras.also_needs(policy));
  };
  if (cluster.ForEachObject(is_wanted, visit)) comparison.Finish();
}

}  // namespace portcullis::pipeline

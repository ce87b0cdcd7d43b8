#ifndef PORTCULLIS_BACKGROUND_REPORTS_REPORT_SYNC_H_
#define PORTCULLIS_BACKGROUND_REPORTS_REPORT_SYNC_H_

// Brings the report of one object up to date. Calls block, and only one thread may use a
// ReportSync.

#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "background/cluster/writer.h"
#include "background/reports/results.h"

namespace portcullis::background {

class KyvernoMetrics;

// Results that a scan cannot find: those of a request, or of a rule that it triggered.
struct Observation {
  std::shared_ptr<const Catalog> catalog;  // owns the policies of `findings`
  std::vector<Finding> findings;
  // The next three fields identify the object of the findings, as far as it was known. The findings
  // are dropped if the API server did not store the request.
  std::string uid = {};
  std::uint64_t content = 0;          // ContentHash
  std::int64_t replaces_version = 0;  // for an update, the old resourceVersion
  std::int64_t time = 0;              // the API server's time at admission, in Unix seconds
  bool only_corrects = false;         // the findings may only replace an error
  // A copy of a finding that has no pointer to its policy.
  struct Result {
    std::string json;         // Finding::ToValue
    bool is_of_rule = false;  // if false, it replaces all results of its policy
  };
  std::vector<Result> results = {};

  // Turns `findings` into `results`, and releases the catalog. Otherwise a waiting observation
  // would keep a whole set of outdated policies in memory.
  void Detach();
  bool IsAbout(const doc::Value& stored) const;
};

// Returns the resource of PolicyReports or Reports, or of their cluster-scoped forms. Returns null
// if the CRD is not installed.
ResourcePtr ReportResource(const ApiResources& served, const controllers::Tuning& tuning,
                           bool namespaced);

// Deletes one of our reports if it has no owner and its subject is gone. A deletion that orphans
// its dependents, as that of a Job does by default, leaves such a report. While the subject is
// still being deleted, this fails with a transient error.
base::Result<void> DeleteIfOrphaned(const Writer& writer, const ObjectRef& report);

class ReportSync {
 public:
  // `writer` and `tuning` are borrowed. `views` together have all policies.
  ReportSync(const Writer& writer, std::vector<ViewPtr> views, const controllers::Tuning& tuning);

  // Returns the results of a background scan of the object.
  base::Result<std::vector<Finding>> Scan(const ApiResource& resource, const doc::Value& object);

  struct Hints {
    // The digest of the object's report as a watch shows it, and 0 if there is none. It saves a
    // read.
    std::optional<std::uint64_t> digest;
    // If true, an existing report gets only the observations and no scan results, because this
    // replica's policies may be older than the report.
    bool only_observations = false;
    // Is called with the digest of the report that is about to be written.
    std::function<void(const std::string& uid, std::uint64_t digest)> will_write = {};
  };
  // Creates, updates or deletes the report of the object if it differs. Returns the scan results
  // that are new.
  base::Result<std::vector<Finding>> Sync(const ApiResource& resource, const doc::Value& object,
                                          std::span<const Observation> observations,
                                          const Hints& hints);
  // Makes later scans count their results in `metrics`, which is borrowed and may be null.
  void CountIn(KyvernoMetrics* metrics) { metrics_ = metrics; }

 private:
  // Returns true if a stored result stays in the report although no scan has found it.
  bool OutlivesScan(const doc::Value& result) const;
  // Removes the results of admission whose rule no longer matches the object.
  base::Result<void> DropOutOfScope(const ApiResource& resource, const doc::Value& object,
                                    std::vector<doc::Value>& results);

  const Writer& writer_;
  const std::vector<ViewPtr> views_;
  const controllers::Tuning& tuning_;
  KyvernoMetrics* metrics_ = nullptr;
  std::deque<Evaluator> evaluators_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_REPORTS_REPORT_SYNC_H_

#ifndef PORTCULLIS_BACKGROUND_REPORTS_REPORT_SYNC_H_
#define PORTCULLIS_BACKGROUND_REPORTS_REPORT_SYNC_H_

// Brings the report of one object up to date. Blocks; one thread.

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
  // The object that they are about, as far as it was known. They are dropped if the request was not
  // stored.
  std::string uid = {};
  std::uint64_t content = 0;          // ContentHash
  std::int64_t replaces_version = 0;  // of an update
  std::int64_t time = 0;
  bool only_corrects = false;  // they count only in place of an error
  // A finding that refers to no policy.
  struct Result {
    std::string json;         // Finding::ToValue
    bool is_of_rule = false;  // false: it replaces all results of its policy
  };
  std::vector<Result> results = {};

  // Turns `findings` into `results`, and releases the catalog. An observation that waited with it
  // would keep a whole set of outdated policies in memory.
  void Detach();
  bool IsAbout(const doc::Value& stored) const;
};

// PolicyReports or Reports, or their cluster-scoped forms. Null: the CRD is not installed.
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

  // What a scan finds for the object.
  base::Result<std::vector<Finding>> Scan(const ApiResource& resource, const doc::Value& object);

  struct Hints {
    // The digest of the object's report as a watch shows it, and 0 if there is none. It saves a
    // read.
    std::optional<std::uint64_t> digest;
    // The views may be older than the report, so only observations are written over an existing
    // one.
    bool only_observations = false;
    // Told the digest of the report that is about to be written.
    std::function<void(const std::string& uid, std::uint64_t digest)> will_write = {};
  };
  // Creates, updates or deletes the report of the object if it differs. Returns the scan results
  // that are new.
  base::Result<std::vector<Finding>> Sync(const ApiResource& resource, const doc::Value& object,
                                          std::span<const Observation> observations,
                                          const Hints& hints);
  // Scans count their results there from now on. It is borrowed, and may be null.
  void CountIn(KyvernoMetrics* metrics) { metrics_ = metrics; }

 private:
  // Whether a stored result stays although no scan has found it.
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

#ifndef PORTCULLIS_BACKGROUND_KYVERNO_METRICS_H_
#define PORTCULLIS_BACKGROUND_KYVERNO_METRICS_H_

// Kyverno's metrics about requests and policies, with the labels of a default installation
// (docs/server-monitoring.md). Counting allocates only for a new series. Thread-safe.

#include <array>
#include <cstdint>
#include <memory>
#include <mutex>
#include <span>
#include <string_view>

#include "background/catalog.h"
#include "telemetry/metrics.h"
#include "telemetry/series_table.h"

namespace portcullis::background {

// Returns true if KyvernoMetrics has a metric family of this name.
bool HasKyvernoMetric(std::string_view name);

struct PolicyTime {
  const policy::PolicyInfo* policy = nullptr;
  std::uint64_t nanoseconds = 0;
};

class KyvernoMetrics {
 public:
  // Why policies were evaluated.
  struct Cause {
    std::string_view kind;  // of the object
    match::Operation operation = match::Operation::kCreate;
    bool is_dry_run = false;
    bool is_background = true;
    std::string_view ns = {};  // of the object
  };

  // Makes the catalog's policies the current ones, and ends the series of all others. Only one
  // thread calls it.
  void Follow(std::shared_ptr<const Catalog> catalog);
  // Counts a call of a webhook, with the result of each rule and the time of each policy.
  void CountCall(const Catalog& catalog, const match::AdmissionRequest& request, bool is_mutation,
                 bool is_allowed, std::uint64_t nanoseconds,
                 std::span<const policy::ResultRow> rows, std::span<const PolicyTime> times);
  // `nanoseconds` is 0 if the time was not measured.
  void CountResult(const PolicyEntry& policy, std::string_view rule, policy::Outcome outcome,
                   const Cause& cause, std::uint64_t nanoseconds);

  void AddTo(telemetry::MetricsText& out) const;

 private:
  // The series in which a result is counted. Both are null for a policy that Kyverno has no metrics
  // for.
  struct ResultSeries {
    telemetry::SeriesTable::Series* results = nullptr;
    telemetry::SeriesTable::Series* durations = nullptr;

    void Count(std::uint64_t nanoseconds) const;
  };
  struct Recent {
    std::uint64_t key = 0;  // a hash of the policy's address, the rule, the outcome and the cause
    ResultSeries series;
  };

  // The caller must hold the mutex.
  ResultSeries SeriesOf(const PolicyEntry& policy, std::string_view rule, policy::Outcome outcome,
                        const Cause& cause, bool is_timed);
  void CountChange(const PolicyEntry& policy, std::string_view change);

  mutable std::mutex mutex_;
  std::shared_ptr<const Catalog> catalog_;
  telemetry::SeriesTable requests_{1000};
  // The limits for histograms are lower, because each takes 18 lines of the metrics page.
  telemetry::SeriesTable reviews_{200};
  telemetry::SeriesTable results_{4000};
  telemetry::SeriesTable durations_{600};
  telemetry::SeriesTable changes_{1000};
  // A cache of recently used series. Finding a series by its labels would take a tenth of a
  // request's time.
  std::array<Recent, 2048> recent_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_KYVERNO_METRICS_H_

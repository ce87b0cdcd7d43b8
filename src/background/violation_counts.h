#ifndef PORTCULLIS_BACKGROUND_VIOLATION_COUNTS_H_
#define PORTCULLIS_BACKGROUND_VIOLATION_COUNTS_H_

// Counts, for each policy, the reports in which it fails. It is thread-safe.

#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "doc/value.h"
#include "telemetry/metrics.h"

namespace portcullis::background {

class ViolationCounts {
 public:
  // The failures of a report are counted for as long as a copy of its token exists. The token is
  // null if the report has no failure.
  using Token = std::shared_ptr<const void>;
  Token Count(std::span<const doc::Value> results);
  void AddTo(telemetry::MetricsText& out) const;

 private:
  // The `source` and `policy` fields of a result in a report.
  using Policy = std::pair<std::string, std::string>;

  // Reports that fail the same policies share a token, so its use count is their number.
  mutable std::mutex mutex_;
  std::map<std::vector<Policy>, std::weak_ptr<const void>> tokens_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_VIOLATION_COUNTS_H_

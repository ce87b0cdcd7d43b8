#ifndef PORTCULLIS_BACKGROUND_VIOLATION_COUNTS_H_
#define PORTCULLIS_BACKGROUND_VIOLATION_COUNTS_H_

// How many reports have a failure of each policy. Thread-safe.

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
  // The results of one report count for as long as a copy of its token exists. Null: none fails.
  using Token = std::shared_ptr<const void>;
  Token Count(std::span<const doc::Value> results);
  void AddTo(telemetry::MetricsText& out) const;

 private:
  using Policy = std::pair<std::string, std::string>;  // source and name, as in a result

  // Reports that fail the same policies share a token, so its use count is their number.
  mutable std::mutex mutex_;
  std::map<std::vector<Policy>, std::weak_ptr<const void>> tokens_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_VIOLATION_COUNTS_H_

#ifndef PORTCULLIS_TELEMETRY_METRICS_H_
#define PORTCULLIS_TELEMETRY_METRICS_H_

// Counters of the server and their text in the format of Prometheus.
//
// Each loop counts in a shard of its own, so that counting is an addition without a lock; whoever
// writes the text adds the shards up. A Counter has one writer and any number of readers.

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "match/request.h"
#include "policy/common/verdict.h"
#include "telemetry/line_budget.h"

namespace portcullis::telemetry {

class Counter {
 public:
  void Add(std::uint64_t count = 1) {
    value_.store(value_.load(std::memory_order_relaxed) + count, std::memory_order_relaxed);
  }
  void Remove(std::uint64_t count) { Add(~count + 1); }
  std::uint64_t value() const { return value_.load(std::memory_order_relaxed); }

 private:
  std::atomic<std::uint64_t> value_{0};
};

class Histogram {
 public:
  // Upper bounds in microseconds.
  static constexpr std::array<std::uint64_t, 16> kBounds = {
      25,     50,     100,     250,     500,       1'000,     2'500,     5'000,
      10'000, 25'000, 100'000, 250'000, 1'000'000, 2'500'000, 5'000'000, 10'000'000};

  void Add(std::uint64_t nanoseconds);

 private:
  friend class MetricsText;
  std::array<Counter, kBounds.size() + 1> counts_;
  Counter nanoseconds_;
};

// Why a request or a connection got no verdict.
enum class Refusal : std::uint8_t {
  kOverload,      // waited for too long, or there are too many connections
  kMemory,        // unfinished requests take too much memory
  kTooLarge,      // headers or body
  kMalformed,     // no HTTP, or no AdmissionReview
  kTls,           // no TLS, or not of the kind that is spoken
  kSlowClient,    // the request did not come, or the answer was not taken, in time
  kUnauthorized,  // the API server did not say who may do what
  kLookUp,        // a lookup in the cluster failed
  kStale,         // the replica could not catch up with the webhook configuration
  kKey,           // the request's path has no valid key
  kCount,
};

struct alignas(64) LoopCounters {
  static constexpr std::size_t kOperations = 5;  // match::Operation, and one for what is unknown

  // By operation: allowed, refused.
  std::array<std::array<Counter, 2>, kOperations> answers;
  std::array<Counter, static_cast<std::size_t>(Refusal::kCount)> refusals;
  Histogram duration;      // of answering a review, from the first look at it
  Counter connections;     // open now
  Counter accepted;        // connections so far
  Counter audit_failures;  // of policies that only audit
  Counter omitted_lines;   // log lines that a LineBudget has refused

  Counter& refusal(Refusal why) { return refusals[static_cast<std::size_t>(why)]; }
};

// What became of the requests that one policy took part in.
class PolicyCounters {
 public:
  static constexpr std::size_t kOutcomes = 5;  // policy::Outcome
  struct alignas(64) Cell {
    std::array<Counter, kOutcomes> outcomes;
    Counter nanoseconds;  // spent on the policy
    Counter evaluations;  // that were timed
    Counter excepted;     // results that an exception has decided
    Counter denials;      // requests that the policy has denied, except dry runs
  };

  PolicyCounters(const policy::PolicyInfo& policy, std::size_t loops);

  Cell& cell(std::size_t loop) { return cells_[loop]; }

  LineBudget change_lines;  // limits the log lines about the policy's mutations

 private:
  friend class MetricsText;
  std::string labels_;
  std::size_t loops_;
  std::unique_ptr<Cell[]> cells_;
};

// Builds the text. Metrics are given one after the other, each with all its samples.
class MetricsText {
 public:
  using Labels = std::initializer_list<std::pair<std::string_view, std::string_view>>;

  // `type` is `counter`, `gauge`, `histogram` or `summary`.
  void Begin(std::string_view name, std::string_view type, std::string_view help);
  void Sample(Labels labels, double value);
  // A metric with one sample.
  void Single(std::string_view name, std::string_view type, std::string_view help, double value) {
    Begin(name, type, help);
    Sample({}, value);
  }

  // A sample with a suffix of the name, and `labels` as LabelText gives them.
  void Line(std::string_view suffix, std::string_view labels, double value);
  // A histogram is its buckets in ascending order, and its end.
  void Bucket(std::string_view labels, double bound, double count);
  void EndHistogram(std::string_view labels, double sum, double count);

  void AddLoops(const std::vector<std::unique_ptr<LoopCounters>>& loops);
  void AddPolicies(const std::vector<std::shared_ptr<PolicyCounters>>& policies);
  // CPU time, memory, open files and start time of this process.
  void AddProcess();

  std::string& text() { return text_; }

 private:
  std::string text_;
  std::string name_;
};

// `{name="value"}` without the braces.
std::string LabelText(MetricsText::Labels labels);

}  // namespace portcullis::telemetry

#endif  // PORTCULLIS_TELEMETRY_METRICS_H_

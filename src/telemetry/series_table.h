#ifndef PORTCULLIS_TELEMETRY_SERIES_TABLE_H_
#define PORTCULLIS_TELEMETRY_SERIES_TABLE_H_

// A bounded number of series whose labels come from requests and policies. A table that fills up
// loses detail, never counts: new series lack their optional labels once it is half full, and also
// the labels of their owner once it is full. Tenants fill at most half as much.
//
// Series with detail labels have a second capacity of the same size, so that they crowd out no
// others. Once that is used up, new series lack those labels. One thread at a time.

#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>

#include "telemetry/metrics.h"

namespace portcullis::telemetry {

class SeriesTable {
 public:
  struct Key {
    std::string_view metric;       // a constant
    MetricsText::Labels fixed;     // these have few values
    MetricsText::Labels owner;     // these name a policy
    MetricsText::Labels optional;  // these have any number of values
    bool is_tenant = false;
    MetricsText::Labels detail = {};  // these multiply the series, and are dropped first
  };
  // Upper bounds of a histogram, in milliseconds.
  static constexpr std::array<std::uint64_t, 15> kBounds = {
      5, 10, 25, 50, 100, 250, 500, 1'000, 2'500, 5'000, 10'000, 15'000, 20'000, 25'000, 30'000};

  class Series {
   public:
    void Count() { ++count_; }
    // Counts, and adds a duration to the histogram.
    void Observe(std::uint64_t nanoseconds);

   private:
    friend class SeriesTable;
    std::uint64_t count_ = 0;
    std::uint64_t nanoseconds_ = 0;
    std::unique_ptr<std::array<std::uint64_t, kBounds.size()>> slower_;  // than each bound
    std::string_view metric_;
    std::string labels_;
    std::uint64_t owner_ = 0;  // 0: none
    bool has_detail_ = false;
  };

  explicit SeriesTable(std::size_t capacity) : capacity_(capacity) {}

  // The series that counts for this key, until the next call of KeepOwners.
  Series& Find(const Key& key);
  void Count(const Key& key) { Find(key).Count(); }
  void Observe(const Key& key, std::uint64_t nanoseconds) { Find(key).Observe(nanoseconds); }

  static std::uint64_t HashOf(MetricsText::Labels labels);
  // Ends the series whose owner's labels do not have one of these hashes.
  void KeepOwners(const std::unordered_set<std::uint64_t>& owners);

  // Write the series whose Key::metric is `metric`, as samples of the metric that `out` has begun.
  void AddCounts(std::string_view metric, MetricsText& out) const;
  void AddHistograms(std::string_view metric, MetricsText& out) const;

 private:
  const std::size_t capacity_;
  std::size_t detailed_ = 0;                          // series that have detail labels
  std::unordered_map<std::uint64_t, Series> series_;  // by a hash of the labels
};

}  // namespace portcullis::telemetry

#endif  // PORTCULLIS_TELEMETRY_SERIES_TABLE_H_

#ifndef PORTCULLIS_TELEMETRY_SERIES_TABLE_H_
#define PORTCULLIS_TELEMETRY_SERIES_TABLE_H_

// Holds a limited number of metric series whose labels come from requests and policies. A table
// that fills up loses labels, but never counts. Once it is half full, new series omit their
// `optional` labels. Once it is full, they also omit their `owner` labels. For tenants' series,
// both limits are half as high.
//
// Series with `detail` labels have a separate capacity of the same size, so that they do not crowd
// out others. Once that capacity is used up, new series omit those labels. Only one thread at a
// time may use a table.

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
    std::string_view metric;       // the metric's name, which must be a constant
    MetricsText::Labels fixed;     // labels with few possible values
    MetricsText::Labels owner;     // labels that name a policy
    MetricsText::Labels optional;  // labels with any number of values
    bool is_tenant = false;
    // Labels that multiply the number of series, and are dropped first.
    MetricsText::Labels detail = {};
  };
  // The upper bounds of the histogram buckets, in milliseconds.
  static constexpr std::array<std::uint64_t, 15> kBounds = {
      5, 10, 25, 50, 100, 250, 500, 1'000, 2'500, 5'000, 10'000, 15'000, 20'000, 25'000, 30'000};

  class Series {
   public:
    void Count() { ++count_; }
    // Increments the count, and adds a duration to the histogram.
    void Observe(std::uint64_t nanoseconds);

   private:
    friend class SeriesTable;
    std::uint64_t count_ = 0;
    std::uint64_t nanoseconds_ = 0;
    // For each of kBounds, the number of durations above that bound.
    std::unique_ptr<std::array<std::uint64_t, kBounds.size()>> slower_;
    std::string_view metric_;
    std::string labels_;
    std::uint64_t owner_ = 0;  // a hash of the owner labels, or 0 if there are none
    bool has_detail_ = false;
  };

  explicit SeriesTable(std::size_t capacity) : capacity_(capacity) {}

  // Returns the series to update for this key. The reference is valid until the next call of
  // KeepOwners().
  Series& Find(const Key& key);
  void Count(const Key& key) { Find(key).Count(); }
  void Observe(const Key& key, std::uint64_t nanoseconds) { Find(key).Observe(nanoseconds); }

  static std::uint64_t HashOf(MetricsText::Labels labels);
  // Deletes the series of owners that no longer exist. `owners` has the HashOf() of each remaining
  // owner's labels.
  void KeepOwners(const std::unordered_set<std::uint64_t>& owners);

  // These write the series whose Key::metric is `metric`, as samples of the metric that `out` has
  // begun.
  void AddCounts(std::string_view metric, MetricsText& out) const;
  void AddHistograms(std::string_view metric, MetricsText& out) const;

 private:
  const std::size_t capacity_;
  std::size_t detailed_ = 0;                          // the number of series with detail labels
  std::unordered_map<std::uint64_t, Series> series_;  // by a hash of the labels
};

}  // namespace portcullis::telemetry

#endif  // PORTCULLIS_TELEMETRY_SERIES_TABLE_H_

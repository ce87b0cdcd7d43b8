#include "telemetry/series_table.h"

#include "base/hash.h"
#include "base/shrink.h"

namespace portcullis::telemetry {
namespace {

std::uint64_t Chained(std::uint64_t hash, std::uint64_t next) {
  return base::HashMix(hash ^ next ^ base::kHashSeed, 0x9E3779B97F4A7C15ULL);
}

}  // namespace

// Each label has a fixed position, so only the values are hashed. An empty value counts as a
// missing label.
std::uint64_t SeriesTable::HashOf(MetricsText::Labels labels) {
  std::uint64_t hash = 0;
  std::uint64_t place = 0;
  for (const auto& [name, value] : labels) {
    ++place;
    if (!value.empty())
      hash =
          Chained(hash, place << 56U | std::uint64_t{value.size()} << 32U | base::HashBytes(value));
  }
  return hash;
}

SeriesTable::Series& SeriesTable::Find(const Key& key) {
  const std::size_t room = key.is_tenant ? capacity_ / 2 : capacity_;
  const std::uint64_t bare = Chained(HashOf(key.fixed), base::HashBytes(key.metric));
  std::uint64_t owner = HashOf(key.owner);
  std::uint64_t optional = HashOf(key.optional);
  std::uint64_t detail = HashOf(key.detail);
  const auto hash = [&] { return Chained(Chained(Chained(bare, owner), optional), detail); };
  if (const auto known = series_.find(hash()); known != series_.end()) return known->second;
  if (detailed_ >= room) detail = 0;
  if (detail == 0) {
    const std::size_t used = series_.size() - detailed_;
    if (used >= room / 2 && !series_.contains(hash())) optional = 0;
    if (used >= room && !series_.contains(hash())) owner = 0;
  }
  const auto [place, is_new] = series_.try_emplace(hash());
  Series& series = place->second;
  if (!is_new) return series;
  series.metric_ = key.metric;
  series.owner_ = owner;
  series.labels_ = LabelText(key.fixed);
  if (owner != 0) series.labels_ += "," + LabelText(key.owner);
  if (optional != 0) series.labels_ += "," + LabelText(key.optional);
  if (detail != 0) {
    series.labels_ += "," + LabelText(key.detail);
    series.has_detail_ = true;
    ++detailed_;
  }
  base::ShrinkToFit(series.labels_);
  return series;
}

void SeriesTable::Series::Observe(std::uint64_t nanoseconds) {
  ++count_;
  nanoseconds_ += nanoseconds;
  for (std::size_t i = 0; i < kBounds.size() && nanoseconds > kBounds[i] * 1'000'000; ++i) {
    if (slower_ == nullptr) slower_ = std::make_unique<std::array<std::uint64_t, kBounds.size()>>();
    ++(*slower_)[i];
  }
}

void SeriesTable::KeepOwners(const std::unordered_set<std::uint64_t>& owners) {
  std::erase_if(series_, [&](const auto& item) {
    const bool ends = item.second.owner_ != 0 && !owners.contains(item.second.owner_);
    if (ends && item.second.has_detail_) --detailed_;
    return ends;
  });
}

void SeriesTable::AddCounts(std::string_view metric, MetricsText& out) const {
  for (const auto& [hash, series] : series_) {
    if (series.metric_ == metric) out.Line("", series.labels_, static_cast<double>(series.count_));
  }
}

void SeriesTable::AddHistograms(std::string_view metric, MetricsText& out) const {
  for (const auto& [hash, series] : series_) {
    if (series.metric_ != metric) continue;
    const auto count = static_cast<double>(series.count_);
    for (std::size_t i = 0; i < kBounds.size(); ++i) {
      out.Bucket(
          series.labels_, static_cast<double>(kBounds[i]) / 1e3,
          count - (series.slower_ == nullptr ? 0 : static_cast<double>((*series.slower_)[i])));
    }
    out.EndHistogram(series.labels_, static_cast<double>(series.nanoseconds_) / 1e9, count);
  }
}

}  // namespace portcullis::telemetry

#ifndef PORTCULLIS_MIGRATE_REPORT_COMPARISON_H_
#define PORTCULLIS_MIGRATE_REPORT_COMPARISON_H_

// Compares the results of a scan with those in a cluster's reports (docs/scan.md). It keeps eight
// bytes for each stored result, and reads nothing itself. One thread.

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "background/reports/results.h"

namespace portcullis::migrate {

class ReportComparison {
 public:
  struct Check {
    std::string source;
    std::string policy;
    std::string rule;
    auto operator<=>(const Check&) const = default;
  };
  struct Difference {
    const background::Subject& subject;
    doc::Value object;  // null: it was not scanned
    const Check& check;
    const background::PolicyEntry* policy;  // null: it is not loaded, or not reported
    const std::set<std::string>& reported;  // outcomes
    const std::set<std::string>& ours;
    std::string message;
    // Of the reported result, or else of the newest one in the object's report; 0: unknown.
    std::int64_t time;
  };
  struct Options {
    controllers::Tuning tuning = {};
    // Whether the catalog has all policies of the cluster, so that a result of another one counts.
    bool has_all_policies = true;
    // Whether the object with this namespace and name is compared.
    std::function<bool(std::string_view, std::string_view)> selects;
    // Returns whether it counts; otherwise it is ignored.
    std::function<bool(const Difference&)> differs;
    // Told of each equal result. Optional.
    std::function<void(const background::PolicyEntry&)> agrees = {};
  };

  // `catalog` is borrowed.
  ReportComparison(const background::Catalog& catalog, Options options);

  // First all reports, then all objects, then Finish for the results that no object has claimed.
  void AddReport(const doc::Value& report);
  void AddObject(const doc::Value& object, std::span<const background::Finding> findings);
  // An object that could not be evaluated.
  void SkipObject(const doc::Value& object) { TakeReport(object); }
  void Finish();

  const controllers::Tuning& tuning() const { return options_.tuning; }
  // Whether the API server enforces it, so that Kyverno has no results for it.
  bool IsHandedOver(const background::PolicyEntry& policy) const {
    return handed_over_.contains(&policy);
  }
  std::size_t equal() const { return equal_; }
  std::size_t different() const { return different_; }
  std::size_t ignored() const { return ignored_; }

 private:
  struct StoredResult {
    std::uint32_t number;  // in results_
    std::uint32_t time;
  };
  struct StoredReport {
    background::Subject subject;
    std::vector<StoredResult> results;
  };
  using Result = std::pair<Check, std::string>;  // with its outcome

  std::optional<Check> ComparableCheck(const doc::Value& result) const;
  // Nothing for a result that cannot be compared.
  std::optional<std::uint32_t> NumberOf(const doc::Value& result);
  StoredReport TakeReport(const doc::Value& object);
  void Compare(const StoredReport& stored, const doc::Value& object,
               std::span<const background::Finding> findings);
  bool IsNoise(const Difference& difference) const;

  const background::Catalog& catalog_;
  const Options options_;
  // The policies that the API server enforces, and the native ones that it enforces them with.
  std::set<const background::PolicyEntry*> handed_over_;
  std::set<std::pair<std::string, std::string>> generated_;  // source and name
  std::vector<Result> results_;
  std::map<std::string, std::optional<std::uint32_t>> numbers_;  // by the fields of a result
  std::map<std::string, StoredReport> stored_;  // by UID, or by name if the report has none
  std::size_t equal_ = 0;
  std::size_t different_ = 0;
  std::size_t ignored_ = 0;
};

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_REPORT_COMPARISON_H_

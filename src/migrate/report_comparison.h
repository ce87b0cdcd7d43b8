#ifndef PORTCULLIS_MIGRATE_REPORT_COMPARISON_H_
#define PORTCULLIS_MIGRATE_REPORT_COMPARISON_H_

// Compares the results of a scan with those in a cluster's reports (docs/scan.md). It keeps eight
// bytes for each stored result, and sends no request itself. The class is not thread-safe.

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
    doc::Value object;  // It is null if the object was not scanned.
    const Check& check;
    // It is null if the policy is not loaded, or has reporting turned off.
    const background::PolicyEntry* policy;
    const std::set<std::string>& reported;  // the outcomes in the report
    const std::set<std::string>& ours;
    std::string message;
    // The time of the reported result in Unix seconds, or else that of the newest result in the
    // object's report. It is 0 if the time is unknown.
    std::int64_t time_seconds;
  };
  struct Options {
    controllers::Tuning tuning = {};
    // True if the catalog has all policies of the cluster. A reported result of any other policy
    // then counts as a difference.
    bool has_all_policies = true;
    // Returns whether the object with this namespace and name is compared.
    std::function<bool(std::string_view, std::string_view)> selects;
    // Returns whether the difference counts. Otherwise it is counted as ignored.
    std::function<bool(const Difference&)> differs;
    // If it is set, it is called for each equal result.
    std::function<void(const background::PolicyEntry&)> agrees = {};
  };

  // `catalog` is borrowed.
  ReportComparison(const background::Catalog& catalog, Options options);

  // Call AddReport for all reports first, and then AddObject for all objects. Finish then compares
  // the results whose objects were not added.
  void AddReport(const doc::Value& report);
  void AddObject(const doc::Value& object, std::span<const background::Finding> findings);
  // Drops the reported results of an object that could not be evaluated.
  void SkipObject(const doc::Value& object) { TakeReport(object); }
  void Finish();

  const controllers::Tuning& tuning() const { return options_.tuning; }
  // Returns whether the API server enforces the policy as a generated native policy, so that
  // Kyverno has no results for it.
  bool IsHandedOver(const background::PolicyEntry& policy) const {
    return handed_over_.contains(&policy);
  }
  std::size_t equal() const { return equal_; }
  std::size_t different() const { return different_; }
  std::size_t ignored() const { return ignored_; }

 private:
  struct StoredResult {
    std::uint32_t number;  // the index in results_
    std::uint32_t time_seconds;
  };
  struct StoredReport {
    background::Subject subject;
    std::vector<StoredResult> results;
  };
  using Result = std::pair<Check, std::string>;  // A check and its outcome.

  std::optional<Check> ComparableCheck(const doc::Value& result) const;
  // Returns the index of a reported result in results_, or nullopt if the result cannot be
  // compared.
  std::optional<std::uint32_t> NumberOf(const doc::Value& result);
  StoredReport TakeReport(const doc::Value& object);
  void Compare(const StoredReport& stored, const doc::Value& object,
               std::span<const background::Finding> findings);
  bool IsNoise(const Difference& difference) const;

  const background::Catalog& catalog_;
  const Options options_;
  // The policies that the API server enforces, together with the native policies that were
  // generated from them.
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

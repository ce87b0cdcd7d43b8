#ifndef PORTCULLIS_MIGRATE_OBJECT_CHECKS_H_
#define PORTCULLIS_MIGRATE_OBJECT_CHECKS_H_

// What the objects of a cluster show about a migration: verdicts that differ from Kyverno's
// reports, and mutations that are not idempotent. One thread; blocks.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "migrate/differences.h"
#include "migrate/report_comparison.h"

namespace portcullis::migrate {

// How much the comparison shows. It is about Kyverno's policies that check or change requests.
struct ComparedShare {
  std::size_t compared = 0;    // results that both engines have
  std::size_t uncompared = 0;  // results that one lacks, or that are outdated or need the network
  std::size_t policies = 0;
  std::size_t compared_policies = 0;  // those with a compared result

  std::string Describe() const;
};

class ObjectChecks {
 public:
  // Both are borrowed. `has_registry`: the scan may contact registries.
  ObjectChecks(const Survey& survey, bool has_registry, Findings& findings);

  // Whether the objects that the policy matches are needed, apart from those of a scan.
  static bool Needs(const background::PolicyEntry& policy);
  // Call it for each object before the comparison gets it.
  base::Result<void> AddObject(const background::ApiResource& resource, const Value& object,
                               std::span<const background::Finding> scanned);
  // Whether the engines really disagree. If so, it becomes a finding.
  bool Judge(const ReportComparison::Difference& difference);
  void Agree(const background::PolicyEntry& policy) { Count(policy, true); }
  void Finish(const ReportComparison& comparison);

  const Examples& examples() const { return examples_; }
  const ComparedShare& coverage() const { return coverage_; }

 private:
  struct Mutation {
    std::size_t tries = 0;  // objects that it changes
    bool repeats = false;
  };

  // Otherwise Kyverno has no results to compare.
  bool RunsInKyverno(const background::PolicyEntry& policy) const;
  void Count(const background::PolicyEntry& policy, bool is_compared);
  void TellCoverage(const ReportComparison& comparison);
  // Whether admission never sees the current object.
  bool IsExempt(const Value& object);
  base::Result<void> CheckMutations(const background::ApiResource& resource, const Value& object);
  // The object as the policy alone leaves it; null if it is unchanged.
  base::Result<Value> Mutate(const background::PolicyEntry& policy,
                             const background::ApiResource& resource, const Value& object,
                             base::Arena& arena);
  // Whether two verdicts are about the same object and policy, with the same means.
  bool IsComparable(const ReportComparison::Difference& difference);
  // Whether Kyverno would have a result for the object by now, if its rule applied.
  bool IsResultExpected(const ReportComparison::Difference& difference, std::int64_t changed);
  std::int64_t LastChangeOf(const background::PolicyEntry& policy);

  const Survey& survey_;
  const bool has_registry_;
  Findings& findings_;
  background::Evaluator evaluator_;
  const background::ApiResource* resource_ = nullptr;  // of the current object
  std::optional<bool> is_exempt_;                      // the same
  std::map<const background::PolicyEntry*, Mutation> mutations_;
  std::map<const background::PolicyEntry*, std::int64_t> changes_;
  std::map<const background::PolicyEntry*, bool> is_example_final_;
  std::map<std::string, bool> may_list_;  // Kyverno's reports controller, by resource
  Examples examples_;
  std::set<const background::PolicyEntry*> compared_;
  ComparedShare coverage_;
};

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_OBJECT_CHECKS_H_

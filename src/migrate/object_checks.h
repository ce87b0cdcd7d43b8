#ifndef PORTCULLIS_MIGRATE_OBJECT_CHECKS_H_
#define PORTCULLIS_MIGRATE_OBJECT_CHECKS_H_

// Checks the objects of a cluster for a migration. It reports verdicts that differ from Kyverno's
// reports, and mutations that are not idempotent. The class is not thread-safe, and blocks on the
// API server.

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

// Counts how much the comparison with Kyverno's reports has covered. Only Kyverno policies that
// validate or mutate requests are counted.
struct ComparedShare {
  std::size_t compared = 0;  // results that both engines have
  // The results that one engine lacks, or that are outdated or need the network.
  std::size_t uncompared = 0;
  std::size_t policies = 0;
  std::size_t compared_policies = 0;  // the policies with at least one compared result

  std::string Describe() const;
};

class ObjectChecks {
 public:
  // Borrows `survey` and `findings`. `has_registry` says whether the scan may contact registries.
  ObjectChecks(const Survey& survey, bool has_registry, Findings& findings);

  // Returns whether AddObject needs the objects that this policy matches, even if a scan for
  // reports would not read them. That is so for a Kyverno policy that mutates requests.
  static bool Needs(const background::PolicyEntry& policy);
  // Checks one object. Call it for each object before ReportComparison::AddObject.
  base::Result<void> AddObject(const background::ApiResource& resource, const Value& object,
                               std::span<const background::Finding> scanned);
  // Returns whether the two engines really disagree about a result, and adds a finding if they do.
  bool Judge(const ReportComparison::Difference& difference);
  void Agree(const background::PolicyEntry& policy) { Count(policy, true); }
  void Finish(const ReportComparison& comparison);

  const Examples& examples() const { return examples_; }
  const ComparedShare& coverage() const { return coverage_; }

 private:
  struct Mutation {
    std::size_t tries = 0;  // the number of objects that the policy has changed
    bool repeats = false;
  };

  // Returns whether Kyverno evaluates the policy, and so can have results to compare.
  bool RunsInKyverno(const background::PolicyEntry& policy) const;
  void Count(const background::PolicyEntry& policy, bool is_compared);
  void AddCoverageFindings(const ReportComparison& comparison);
  // Returns whether the current object is exempt from admission.
  bool IsExempt(const Value& object);
  base::Result<void> CheckMutations(const background::ApiResource& resource, const Value& object);
  // Returns the object after this policy alone has mutated it. Returns the object unchanged if the
  // policy denies or skips it.
  base::Result<Value> Mutate(const background::PolicyEntry& policy,
                             const background::ApiResource& resource, const Value& object,
                             base::Arena& arena);
  // Returns whether both verdicts are about the same version of the object and the policy, and the
  // scan could reach the registries and services that the policy needs.
  bool IsComparable(const ReportComparison::Difference& difference);
  // Returns whether Kyverno would have a result for the object by now, if its rule applied.
  bool IsResultExpected(const ReportComparison::Difference& difference, std::int64_t changed);
  std::int64_t LastChangeOf(const background::PolicyEntry& policy);

  const Survey& survey_;
  const bool has_registry_;
  Findings& findings_;
  background::Evaluator evaluator_;
  const background::ApiResource* resource_ = nullptr;  // The resource of the current object.
  // The result of IsExempt for the current object, once it is known.
  std::optional<bool> is_exempt_;
  std::map<const background::PolicyEntry*, Mutation> mutations_;
  std::map<const background::PolicyEntry*, std::int64_t> changes_;
  std::map<const background::PolicyEntry*, bool> is_example_final_;
  // For each resource, true if Kyverno's reports controller may list it.
  std::map<std::string, bool> may_list_;
  Examples examples_;
  std::set<const background::PolicyEntry*> compared_;
  ComparedShare coverage_;
};

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_OBJECT_CHECKS_H_

#ifndef PORTCULLIS_BACKGROUND_REPORTS_RESULTS_H_
#define PORTCULLIS_BACKGROUND_REPORTS_RESULTS_H_

// The results of policies as reports and events show them.

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "background/evaluator.h"

namespace portcullis::background {

// The fields of an object reference.
struct Subject {
  std::string api_version;
  std::string kind;
  std::string ns;
  std::string name;
  std::string uid;

  static Subject Of(const doc::Value& object);
  static Subject Of(const PolicyEntry& policy);
  doc::Value ToValue(base::Arena& arena) const;
  std::string Describe() const { return kind + " " + ns + (ns.empty() ? "" : "/") + name; }
};

// One entry of a report's `results`, without Secret values.
struct Finding {
  // The policy belongs to a catalog, which must outlive this finding.
  const PolicyEntry* policy = nullptr;
  RuleType type = RuleType::kValidate;
  std::string rule;
  policy::Outcome outcome = policy::Outcome::kPass;
  std::string message;
  std::map<std::string, std::string> properties;
  std::vector<std::string> exceptions;  // "namespace/name"
  // True if the mutation succeeds, but the stored object lacks its change. Reports count that as a
  // failure, and metrics as a pass.
  bool is_unapplied = false;
  // True if a violation or an error in this result denies the admission request.
  bool is_enforced = false;

  static Finding Of(const PolicyEntry& policy, const policy::ResultRow& row,
                    const input::SecretMask& secrets);
  // Returns the entry for a report, without a timestamp. The value borrows from this finding.
  doc::Value ToValue(base::Arena& arena) const;
};

// These two functions return true if the flags allow reports to have results of this rule type, or
// with this outcome.
bool IsReported(const PolicyEntry& policy, RuleType type, const controllers::Tuning& tuning);
bool IsStored(std::string_view outcome, const controllers::Tuning& tuning);
// Returns true if background scans evaluate the policy.
bool IsScanned(const PolicyEntry& policy, const controllers::Tuning& tuning);

// Appends to `out` what a background scan finds for a stored object. It blocks on lookups.
base::Result<void> ScanObject(Evaluator& evaluator, const controllers::Tuning& tuning,
                              const ApiResource& resource, const doc::Value& object,
                              std::vector<Finding>& out);

// Returns true if the policy has validations or image rules that are reported at admission, but
// never scanned.
bool HasAdmissionOnlyChecks(const PolicyEntry& policy, const controllers::Tuning& tuning);
// Returns true if the rule that produced `result` still matches the stored object. Only the
// matching is evaluated, and never the rule itself. It blocks on lookups.
base::Result<bool> IsInScope(Evaluator& evaluator, const PolicyEntry& policy,
                             const doc::Value& result, const ApiResource& resource,
                             const doc::Value& object);

// Returns a hash of the results that ignores their timestamps and their order.
std::uint64_t ResultsDigest(std::span<const doc::Value> results);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_REPORTS_RESULTS_H_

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
  const PolicyEntry* policy = nullptr;  // of a catalog that must outlive this
  RuleType type = RuleType::kValidate;
  std::string rule;
  policy::Outcome outcome = policy::Outcome::kPass;
  std::string message;
  std::map<std::string, std::string> properties;
  std::vector<std::string> exceptions;  // "namespace/name"
  // The mutation works, but the object lacks it. That fails in a report, and passes in metrics.
  bool is_unapplied = false;
  // At admission: if this result is a violation or an error, it denies the request.
  bool is_enforced = false;

  static Finding Of(const PolicyEntry& policy, const policy::ResultRow& row,
                    const input::SecretMask& secrets);
  // Without a timestamp. It borrows from this.
  doc::Value ToValue(base::Arena& arena) const;
};

// Whether the flags let reports have such results.
bool IsReported(const PolicyEntry& policy, RuleType type, const controllers::Tuning& tuning);
bool IsStored(std::string_view outcome, const controllers::Tuning& tuning);
// Whether background scans evaluate the policy.
bool IsScanned(const PolicyEntry& policy, const controllers::Tuning& tuning);

// Appends what a background scan finds for a stored object. Blocks.
base::Result<void> ScanObject(Evaluator& evaluator, const controllers::Tuning& tuning,
                              const ApiResource& resource, const doc::Value& object,
                              std::vector<Finding>& out);

// Whether reports have results of the policy's validations or image rules that no scan replaces.
bool HasAdmissionOnlyChecks(const PolicyEntry& policy, const controllers::Tuning& tuning);
// Whether the rule behind such a result still matches the stored object. Only matching is
// evaluated, and never the rule itself. Blocks.
base::Result<bool> IsInScope(Evaluator& evaluator, const PolicyEntry& policy,
                             const doc::Value& result, const ApiResource& resource,
                             const doc::Value& object);

// Equal for equal entries of `results`, whatever their timestamps and order.
std::uint64_t ResultsDigest(std::span<const doc::Value> results);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_REPORTS_RESULTS_H_

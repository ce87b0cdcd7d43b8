#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_CLEANUP_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_CLEANUP_H_

// CleanupPolicy and ClusterCleanupPolicy: what they delete when their schedule is due
// (docs/spec/kyverno-classic.md 13). They take no part in admission; a report has a row for every
// policy and object, which says whether the object would go. Never changes once loaded, shared by
// threads. The label that gives an object a time to live needs no policy:
// policy/kyverno/common/ttl.h.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "functions/cron.h"
#include "policy/common/family.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/classic/conditions.h"
#include "policy/kyverno/classic/context_entries.h"
#include "policy/kyverno/classic/exceptions.h"
#include "policy/kyverno/classic/match.h"

namespace portcullis::policy::kyverno::classic {

// When a clean-up policy is due: the five fields of cron, a name for them such as `@daily`, or
// `@every 10m`.
class CleanupSchedule {
 public:
  // Nothing: Kyverno refuses the text.
  static std::optional<CleanupSchedule> Parse(std::string_view text);
  // The next time after `seconds` (since 1970), if there is one.
  std::optional<std::int64_t> Next(std::int64_t seconds) const;

 private:
  std::optional<functions::CronSchedule> cron_;  // none: `interval_`
  std::int64_t interval_ = 0;                    // seconds
};

struct CleanupPolicy {
  PolicyInfo info;
  CleanupSchedule schedule;
  Block match;
  Block exclude;
  ContextEntries entries;
  Conditions conditions;
  // Those that name it. The kind has no exceptions, so one that matches stops the deletion.
  Exceptions exceptions;
  ExceptionIndex exception_index;  // made by the set
  bool looks_up_objects = false;
};

// Reads a document whose fields were checked (fields.h), and of which `errors` says what Kyverno
// refuses (validate_policy.h). `document` and `arena` must outlive the policy. What cannot be
// compiled is added to `errors`.
std::unique_ptr<CleanupPolicy> LoadCleanup(const doc::Value& document, base::Arena& arena,
                                           FieldErrors& errors);

// Limits each kind in `match` to the one API group that it means (see ResolveGroup). A kind that
// stays ambiguous matches nothing, and adds a warning. `exclude` goes on protecting every group.
void ResolveCleanupKinds(CleanupPolicy& policy, const schema::TypeTable* types,
                         std::vector<std::string>& warnings);

// Makes each filter of `match` that has an empty list of namespaces or names match nothing.
// Returns a note for each. It is sure if the key has no value, which an API server would drop.
std::vector<LoadReport::Note> DisableEmptiedFilters(const doc::Value& document,
                                                    CleanupPolicy& policy);

class CleanupSet final : public FamilySet {
 public:
  explicit CleanupSet(std::vector<std::unique_ptr<CleanupPolicy>> policies)
      : policies_(std::move(policies)) {
    for (const auto& policy : policies_)
      policy->exception_index = IndexOfExceptions(policy->exceptions);
  }

  std::size_t size() const override { return policies_.size(); }
  const PolicyInfo& info(std::size_t policy) const override { return policies_[policy]->info; }
  IndexEntry index_entry(std::size_t policy) const override;
  bool takes_part(Phase phase) const override { return phase == Phase::kFollowUp; }
  void Evaluate(Phase phase, std::span<const std::uint32_t> candidates, RequestContext& context,
                Verdict& verdict) const override;

 private:
  std::vector<std::unique_ptr<CleanupPolicy>> policies_;
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_CLEANUP_H_

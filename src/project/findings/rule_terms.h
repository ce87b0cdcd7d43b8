#ifndef PORTCULLIS_PROJECT_FINDINGS_RULE_TERMS_H_
#define PORTCULLIS_PROJECT_FINDINGS_RULE_TERMS_H_

// Collects the field names and constants in the text of a policy rule, in any policy language. For
// `object.spec.replicas <= 5`, it finds the name `replicas` and suggests the values 4, 5 and 6.
// Callers put such values into an object and evaluate the rule again, to learn which fields decide
// the verdict. An instance is immutable after construction.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::project {

class RuleTerms {
 public:
  // `rule` names one item of `spec.rules`, as in a Kyverno ClusterPolicy. If the policy has no such
  // rule, its whole `spec` is read.
  RuleTerms(const doc::Value& policy, std::string_view rule);

  // Returns true if the field name occurs in the rule as a whole word, or if the rule implies it,
  // as `podSecurity` implies `hostPID`.
  bool Mentions(std::string_view field) const;
  // Returns true if candidates() may lack values that matter, for example because the rule uses
  // regular expressions, parameters or API lookups.
  bool is_opaque() const { return is_opaque_; }
  // Returns true if the rule mentions `mutate` or `verifyImages`, and so may change the object.
  bool mutates() const { return mutates_; }
  // Returns values to try in a field: generic ones, then those derived from the rule's constants.
  std::span<const doc::Value> candidates() const { return candidates_; }

 private:
  void Collect(const doc::Value& value);
  void AddText(std::string_view text);
  void AddConstant(std::string_view text);
  void AddCandidate(const doc::Value& value);

  base::Arena arena_;
  std::string text_;
  std::vector<doc::Value> candidates_;
  bool is_opaque_ = false;
  bool mutates_ = false;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FINDINGS_RULE_TERMS_H_

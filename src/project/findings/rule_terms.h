#ifndef PORTCULLIS_PROJECT_FINDINGS_RULE_TERMS_H_
#define PORTCULLIS_PROJECT_FINDINGS_RULE_TERMS_H_

// Collects the field names and constants in the text of a rule, in any policy language. Callers put
// these constants into an object and evaluate the rule again, to learn which fields its verdict
// depends on. Immutable after construction.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::project {

class RuleTerms {
 public:
  // `rule` selects one rule of a classic policy; other policies are taken as a whole.
  RuleTerms(const doc::Value& policy, std::string_view rule);

  bool Mentions(std::string_view field) const;
  // Whether the rule compares with values that its constants do not reveal: regular expressions,
  // parameters and lookups.
  bool is_opaque() const { return is_opaque_; }
  bool mutates() const { return mutates_; }
  // Values to try in a field: generic ones, then those derived from the rule's constants.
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

#ifndef PORTCULLIS_DIFFERENCES_RELATED_RULES_H_
#define PORTCULLIS_DIFFERENCES_RELATED_RULES_H_

// Finds the rules that may belong together because of a policy's name, so that nothing has to
// compare each exception with every document. It ignores kinds and namespaces, so callers still
// test the rules that it returns. An instance never changes, and borrows the documents.

#include <cstddef>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "doc/value.h"

namespace portcullis::differences {

class RelatedRules {
 public:
  // `documents` has the policy or exception of each rule. A rule's number is its position there.
  explicit RelatedRules(std::vector<doc::Value> documents);

  // For an exception, returns the rules of the policies with a name that it refers to. For a rule
  // of a policy, returns the rules of the policies with that name, and the exceptions that refer to
  // the name.
  std::set<std::size_t> Of(std::size_t rule) const;

 private:
  using RulesByName = std::multimap<std::string_view, std::size_t>;

  std::vector<doc::Value> documents_;
  RulesByName policies_;
  RulesByName exceptions_;
};

}  // namespace portcullis::differences

#endif  // PORTCULLIS_DIFFERENCES_RELATED_RULES_H_

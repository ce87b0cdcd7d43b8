#ifndef PORTCULLIS_SEARCH_CONDITIONS_H_
#define PORTCULLIS_SEARCH_CONDITIONS_H_

// Records which conditions of the policies have been true, and which false. The search uses that to
// report what it has not exercised. The outcomes come from the same traces as in `explain`, and a
// rule that autogen has generated counts as its original. Nothing here is thread-safe.

#include <cstddef>
#include <map>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "cel/syntax/ast.h"
#include "policy/common/family.h"

namespace portcullis::search {

struct Condition {
  const policy::PolicyInfo* policy = nullptr;
  // The field of the policy that contains the condition.
  std::string path;
  std::string text;
  bool was_true = false;
  bool was_false = false;
};

class ConditionLog final : public policy::ExpressionObserver {
 public:
  // Returns the conditions that have not yet been both true and false.
  std::vector<Condition> OneSided() const;
  // Returns the outcomes since the last call. Condition number N gives 2N if it was false, and 2N +
  // 1 if it was true.
  std::vector<std::size_t> TakeOutcomes() { return std::exchange(outcomes_, {}); }

  void Observe(const policy::ObservedExpression& expression, cel::Activation& activation,
               policy::RequestContext& context) override;
  void ObserveVariable(const policy::PolicyInfo& /*policy*/, const std::string& /*path*/,
                       std::string_view /*text*/, const doc::Value& /*value*/,
                       std::string_view /*error*/) override {}
  void ObserveComparison(const policy::ObservedComparison& comparison) override;

 private:
  std::size_t NumberOf(const policy::PolicyInfo& policy, const std::string& path,
                       const std::string& key, const std::string& text);
  void Note(std::size_t number, bool holds);

  std::vector<Condition> conditions_;
  std::unordered_map<std::string, std::size_t> numbers_;
  std::map<const cel::Program*, std::vector<std::pair<cel::ExprId, std::size_t>>> programs_;
  std::vector<std::size_t> outcomes_;
};

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_CONDITIONS_H_

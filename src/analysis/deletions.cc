#include "analysis/deletions.h"

#include <algorithm>

#include "analysis/analysis.h"
#include "model/cel_spec.h"
#include "model/policy.h"
#include "policy/kyverno/classic/match.h"

namespace portcullis::analysis {
namespace {

using doc::Value;
using match::Operation;

// Kyverno deletes the generated objects if the rule matches the old trigger, using the operation
// and the user of the request that removes the trigger.
Deletes DeletesOfClassicRule(const Value& rule, const Value& spec, Operation operation) {
  using policy::kyverno::classic::Block;
  using policy::kyverno::classic::Filter;
  const auto has_operation = [operation](const Filter& filter) {
    return filter.operations.empty() || std::ranges::count(filter.operations, operation) != 0;
  };
  const Block match = Block::Compile(FieldOf(rule, "match"));
  const Block exclude = Block::Compile(FieldOf(rule, "exclude"));
  const bool is_complete = std::ranges::all_of(match.filters(), has_operation);
  if (!is_complete &&
      (match.form() == Block::Form::kAll || std::ranges::none_of(match.filters(), has_operation)))
    return Deletes::kNever;
  const auto excludes_request = [&](const Filter& filter) {
    return has_operation(filter) && (filter.names_users() || !filter.operations.empty());
  };
  return is_complete && std::ranges::none_of(match.filters(), &Filter::names_users) &&
                 std::ranges::none_of(exclude.filters(), excludes_request) &&
                 model::DecodeSettings(spec).request_conditions.items().empty()
             ? Deletes::kAlways
             : Deletes::kSometimes;
}

}  // namespace

Deletes DeletesOn(Operation operation, const Value& document, const Value& rule) {
  const Value spec = FieldOf(document, "spec");
  if (!doc::Items(spec, "rules").empty()) return DeletesOfClassicRule(rule, spec, operation);
  // Kyverno does not notice when an update makes a trigger stop matching a label selector.
  const model::Constraints constraints = model::CelSpec(spec).constraints();
  const auto has = [](const Value& selector) { return selector.is_map() && selector.size() != 0; };
  return operation == Operation::kUpdate &&
                 (has(constraints.object_selector()) || has(constraints.namespace_selector()))
             ? Deletes::kSometimes
             : Deletes::kAlways;
}

}  // namespace portcullis::analysis

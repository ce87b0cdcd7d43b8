#ifndef PORTCULLIS_VALIDATION_CUSTOM_CEL_RULES_H_
#define PORTCULLIS_VALIDATION_CUSTOM_CEL_RULES_H_

// Evaluates the CEL rules (x-kubernetes-validations) of one custom resource, which share a cost
// budget.

#include <cstdint>
#include <optional>
#include <string>

#include "cel/eval/program.h"
#include "schema/schema.h"
#include "validation/node.h"

namespace portcullis::validation {

class CelRules {
 public:
  // Evaluates the rules of one schema node. `old` is the value that `node` replaces, or null. If
  // `unchanged` is true, the update keeps the value, so only transition rules (which read
  // `oldSelf`) can reject it.
  void Check(const Node& node, const schema::Schema& schema, const doc::Value& old, bool unchanged);

 private:
  // Returns true if the rule evaluates to false. An evaluation error is reported at the node
  // `typed`, and the function then returns false.
  bool Fails(const cel::Program& program, cel::Activation& variables, const Node& rule,
             const Node& typed);
  // Returns the message for a failed rule, or nullopt if its messageExpression exceeded a cost
  // limit.
  std::optional<std::string> Message(cel::Activation& variables, const Node& rule,
                                     const Node& typed);
  bool Spend(std::uint64_t cost);

  std::uint64_t budget_ = 10'000'000;
  bool stopped_ = false;
};

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_CUSTOM_CEL_RULES_H_

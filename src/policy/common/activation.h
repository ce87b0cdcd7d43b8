#ifndef PORTCULLIS_POLICY_COMMON_ACTIVATION_H_
#define PORTCULLIS_POLICY_COMMON_ACTIVATION_H_

// What the expressions of one policy see while it is evaluated on one request: `object`, `request`
// and the rest, which each family binds in its own way, and `variables`, which works in the same
// way for all. `variables.x` is evaluated when an expression first reads it, and then keeps its
// value.
//
// One activation serves one evaluation in one thread. It borrows the policy and the context, and
// what it makes lives in the arena of the request. Each family derives its own.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include "cel/eval/program.h"
#include "doc/value.h"
#include "policy/common/context.h"
#include "policy/common/expression.h"

namespace portcullis::policy {

// What became of one expression.
struct Evaluated {
  enum class State : std::uint8_t { kValue, kError, kOutOfBudget };
  State state = State::kValue;
  doc::Value value;        // kValue
  std::string_view error;  // kError: in the words of the family
};

// What a list of match conditions says of a request.
struct ConditionsResult {
  enum class State : std::uint8_t { kTrue, kFalse, kError };
  State state = State::kTrue;
  std::size_t decided = 0;  // kFalse: the first condition that is false
  std::string_view error;   // kError: in the words of the family
};

// The type of `variables`, whose name differs between the families and shows in errors.
class VariablesType {
 public:
  explicit VariablesType(std::string_view name);
  VariablesType(const VariablesType&) = delete;
  VariablesType& operator=(const VariablesType&) = delete;

  const cel::CelHostType& host() const { return host_; }

 private:
  cel::Type type_;
  cel::CelHostType host_;
};

class PolicyActivation : public cel::Activation {
 public:
  virtual Evaluated Evaluate(const Expression& expression) = 0;

  // True when all conditions are. One that is false decides, whatever became of the others; without
  // one, an error does.
  ConditionsResult EvaluateConditions(std::span<const NamedExpression> conditions);

  // The value of a variable. False: the policy has none of this name.
  bool Variable(std::string_view name, doc::Value& out);
  // Makes each variable be computed again when it is next read.
  void ForgetVariables();
  // The definition of a variable, or null. Of several with one name the last one counts.
  const NamedExpression* FindVariable(std::string_view name) const;

 protected:
  PolicyActivation(std::span<const NamedExpression> variables, RequestContext& context);

  // The object `variables` itself, for Resolve().
  doc::Value Variables(const VariablesType& type);

  virtual doc::Value EvaluateVariable(const NamedExpression& variable) = 0;
  // Whether expressions can read a variable of this name at all.
  virtual bool CanRead(std::string_view /*variable*/) const { return true; }
  // Several errors of match conditions as one text. Requires one at least.
  virtual std::string_view JoinErrors(std::span<const std::string_view> errors) const = 0;
  // Whether expressions share a budget. Then all match conditions are evaluated, also behind one
  // that is false, because what they cost counts.
  virtual bool has_budget() const { return false; }

  RequestContext& context_;

 private:
  struct State {
    bool done = false;
    bool running = false;
    doc::Value value;
  };

  std::span<const NamedExpression> variables_;
  State* states_ = nullptr;  // one for each variable, in the arena
};

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_ACTIVATION_H_

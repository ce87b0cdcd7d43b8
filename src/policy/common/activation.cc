#include "policy/common/activation.h"

namespace portcullis::policy {
namespace {

struct VariablesRep : doc::HostRep {
  PolicyActivation* activation;
};

bool GetVariable(cel::CallContext& /*context*/, const doc::Value& self, std::string_view field,
                 doc::Value& out) {
  return static_cast<const VariablesRep*>(self.host())->activation->Variable(field, out);
}

}  // namespace

VariablesType::VariablesType(std::string_view name) : type_{cel::TypeKind::kStruct, name, {}} {
  host_.name = name;
  host_.get = GetVariable;
  host_.type_value = &type_;
}

PolicyActivation::PolicyActivation(std::span<const NamedExpression> variables,
                                   RequestContext& context)
    : context_(context), variables_(variables) {
  if (variables.empty()) return;
  states_ = context.arena.AllocateArray<State>(variables.size());
  ForgetVariables();
}

void PolicyActivation::ForgetVariables() {
  for (std::size_t i = 0; i < variables_.size(); ++i) states_[i] = State{};
}

doc::Value PolicyActivation::Variables(const VariablesType& type) {
  auto* rep = context_.arena.New<VariablesRep>();
  rep->type = &type.host();
  rep->activation = this;
  return doc::Value::Host(rep);
}

const NamedExpression* PolicyActivation::FindVariable(std::string_view name) const {
  std::size_t at = variables_.size();
  while (at > 0 && variables_[at - 1].name != name) --at;
  return at == 0 ? nullptr : &variables_[at - 1];
}

bool PolicyActivation::Variable(std::string_view name, doc::Value& out) {
  const NamedExpression* variable = FindVariable(name);
  if (variable == nullptr || !CanRead(name)) return false;
  State& state = states_[variable - variables_.data()];
  if (state.running) {
    // Only a policy with two variables of one name can make a cycle.
    out = doc::Value::Error(context_.arena.New<doc::ErrorRep>("the variable refers to itself"));
    return true;
  }
  if (!state.done) {
    state.running = true;
    state.value = EvaluateVariable(*variable);
    state.running = false;
    state.done = true;
  }
  out = state.value;
  return true;
}

ConditionsResult PolicyActivation::EvaluateConditions(std::span<const NamedExpression> conditions) {
  using State = ConditionsResult::State;
  ConditionsResult out;
  base::ArenaVector<std::string_view> errors{
      base::ArenaAllocator<std::string_view>(context_.arena)};
  for (std::size_t i = 0; i < conditions.size(); ++i) {
    const Evaluated result = Evaluate(conditions[i].expression);
    // Without a budget nothing is known, not even that an earlier condition is false.
    if (result.state == Evaluated::State::kOutOfBudget) {
      return {State::kError, 0, result.error};
    }
    if (result.state == Evaluated::State::kError) {
      errors.push_back(result.error);
    } else if (result.value.is_bool() && !result.value.as_bool()) {
      if (out.state == State::kTrue) out.decided = i;
      out.state = State::kFalse;
      if (!has_budget()) return out;
    }
  }
  if (out.state == State::kTrue && !errors.empty()) {
    out.state = State::kError;
    out.error = JoinErrors(errors);
  }
  return out;
}

}  // namespace portcullis::policy

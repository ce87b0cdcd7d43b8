// The evaluator, but for calls (call.cc) and loops (fold.cc): variables with the selections and
// indexes that follow them (docs/spec/cel.md 9.1 to 9.3), literals of lists, maps and structs
// (docs/spec/cel.md 10.6, 16.8).

#include "cel/eval/evaluator.h"

#include <cmath>
#include <limits>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "cel/eval/program.h"
#include "cel/eval/value_json.h"
#include "cel/eval/value_ops.h"
#include "cel/lib/format.h"
#include "cel/plan/plan.h"
#include "cel/syntax/parser.h"

namespace portcullis::cel {

struct ProgramBuilder {
  static std::shared_ptr<const Program> Build(std::unique_ptr<Plan> plan) {
    std::shared_ptr<Program> program(new Program());
    program->plan_ = std::move(plan);
    return program;
  }
};

namespace {

std::unique_ptr<const CheckedAst> RestoreTree(const Plan& plan) {
  Issues issues;
  const auto parse = [&] {
    Ast ast;
    Parse(plan.checked.ast.source, plan.env->options.parser, ast, issues);
    return ast;
  };
  auto tree = std::make_unique<CheckedAst>();
  // The check fails if a policy has since declared a variable again, with another type.
  if (!Check(*plan.env, parse(), *tree, issues)) ResolveUnchecked(*plan.env, parse(), *tree);
  tree->result_type = plan.checked.result_type;
  return tree;
}

}  // namespace

void Program::ReleaseTree() const {
  Plan& plan = *plan_;
  CheckedAst kept;
  kept.ast.source = std::move(plan.checked.ast.source);
  kept.ast.arena() = std::move(plan.checked.ast.arena());
  kept.pool = std::move(plan.checked.pool);
  kept.result_type = plan.checked.result_type;
  plan.checked = std::move(kept);
  plan.is_tree_released = true;
}

Program::Program() = default;
Program::~Program() = default;

std::string_view Program::source() const { return plan_->checked.ast.source; }
const CheckedAst& Program::checked() const {
  if (!plan_->is_tree_released) return plan_->checked;
  std::call_once(plan_->restore_tree, [this] { plan_->restored_tree = RestoreTree(*plan_); });
  return *plan_->restored_tree;
}
const Type& Program::result_type() const { return *plan_->checked.result_type; }
std::span<const std::string> Program::variables() const { return plan_->variables; }

std::shared_ptr<const Program> Compile(std::shared_ptr<const Env> env, std::string_view source,
                                       CompileFailure& failure, const CompileOptions& options) {
  Ast ast;
  Issues issues;
  failure.stage = CompileFailure::Stage::kCompile;
  if (!Parse(source, env->options.parser, ast, issues)) {
    failure.message = issues.Render(source);
    return nullptr;
  }
  auto plan = std::make_unique<Plan>();
  plan->env = std::move(env);
  if (options.check) {
    if (!Check(*plan->env, std::move(ast), plan->checked, issues)) {
      failure.message = issues.Render(source);
      return nullptr;
    }
  } else {
    ResolveUnchecked(*plan->env, std::move(ast), plan->checked);
  }
  if (!BuildPlan(*plan, failure.message)) {
    failure.stage = CompileFailure::Stage::kPlan;
    if (options.check) failure.result_type = RuntimeName(*plan->checked.result_type);
    return nullptr;
  }
  return ProgramBuilder::Build(std::move(plan));
}

bool MapActivation::Resolve(std::string_view name, doc::Value& out) {
  for (auto at = values_.rbegin(); at != values_.rend(); ++at) {
    if (at->first == name) {
      out = at->second;
      return true;
    }
  }
  return false;
}

EvalResult Evaluate(const Program& program, Activation& activation, base::Arena& arena,
                    const EvalOptions& options) {
  Evaluator evaluator(program.plan(), activation, arena, options);
  return evaluator.Run();
}

using doc::Value;

Evaluator::Evaluator(const Plan& plan, Activation& activation, base::Arena& arena,
                     const EvalOptions& options)
    : plan_(plan),
      activation_(activation),
      context_{arena, options.host, &plan.env->options},
      options_(options),
      stop_at_failed_argument_(plan.env->options.stop_at_failed_argument),
      limit_(options.cost_limit != 0 ? options.cost_limit : plan.env->options.cost_limit),
      trace_(options.trace),
      texts_(options.host != nullptr ? options.host->texts() : nullptr) {
  if (limit_ == 0 || !options.track_cost) limit_ = std::numeric_limits<std::uint64_t>::max();
  const std::size_t variables = plan.variables.size();
  variables_ = arena.AllocateArray<Value>(variables);
  bound_ = arena.AllocateArray<Bound>(variables);
  for (std::size_t i = 0; i < variables; ++i) bound_[i] = Bound::kUnknown;
  locals_ = arena.AllocateArray<Slot>(plan.local_count);
  for (std::uint32_t i = 0; i < plan.local_count; ++i) locals_[i] = Slot{};
}

EvalResult Evaluator::Run() {
  const Value value = Eval(plan_.root);
  if (stopped()) return {stop_, stop_cost_};
  return {value, cost_};
}

void Evaluator::OutOfBudget(std::uint64_t cost) {
  if (stopped()) return;
  stop_cost_ = cost;
  auto* rep = context_.arena.New<doc::ErrorRep>();
  rep->message = "operation cancelled: actual cost limit exceeded";
  rep->kind = kErrorCostLimit;
  stop_ = Value::Error(rep);
}

Value Evaluator::EvalNode(const Node& node) {
  if (stopped()) [[unlikely]]
    return stop_;
  switch (node.op) {
    case Op::kConst:
      return plan_.constants[node.a];
    case Op::kFixed:
      Charge(node.b);
      return plan_.constants[node.a];
    case Op::kAttribute:
      return EvalAttribute(plan_.attributes[node.a], true);
    case Op::kPresence:
      return EvalPresence(plan_.attributes[node.a]);
    case Op::kAnd:
      return EvalAnd(node);
    case Op::kOr:
      return EvalOr(node);
    case Op::kEqual:
    case Op::kNotEqual:
    case Op::kCompare:
    case Op::kArithmetic:
    case Op::kIn:
      return EvalBinary(node);
    case Op::kNegate:
    case Op::kNot:
    case Op::kNotStrictlyFalse:
      return EvalUnary(node);
    case Op::kInSet:
      return EvalInSet(node);
    case Op::kMatches:
      return EvalMatches(node);
    case Op::kList:
      return EvalList(node);
    case Op::kMap:
      return EvalMap(node);
    case Op::kStruct:
      return EvalStruct(node);
    case Op::kCall:
    case Op::kDynamicCall:
      return EvalCall(node);
    case Op::kOptionalOr:
    case Op::kOptionalOrValue:
    case Op::kOrValueCompat:
      return EvalOptionalOr(node);
    case Op::kBlock:
      return EvalBlock(node);
    case Op::kFold:
      return EvalFold(node);
    case Op::kNone:
      break;
  }
  return context_.Error("internal error: unexpected node");
}

Value EvaluateConstant(const Plan& plan, NodeId node, base::Arena& arena) {
  MapActivation nothing;
  EvalOptions options;
  options.track_cost = false;
  Evaluator evaluator(plan, nothing, arena, options);
  return evaluator.Eval(node);
}

using doc::Tag;
using doc::Value;

Value Evaluator::Variable(std::uint32_t slot) {
  if (bound_[slot] == Bound::kUnknown) {
    const bool found = activation_.Resolve(plan_.variables[slot], variables_[slot]);
    bound_[slot] = found ? Bound::kBound : Bound::kUnbound;
  }
  if (bound_[slot] == Bound::kBound) return variables_[slot];
  return context_.Error("no such attribute(s): " + plan_.variables[slot]);
}

Value Evaluator::Local(std::uint32_t slot) {
  Slot& local = locals_[slot];
  if (!local.ready) {
    const NodeId lazy = local.lazy;
    const Value value = lazy != 0 ? Eval(lazy) : context_.Error("internal error: unbound variable");
    locals_[slot].value = value;
    locals_[slot].ready = true;
  }
  return locals_[slot].value;
}

Value Evaluator::EvalFreeBase(NodeId id) {
  const Node& node = plan_.nodes[id];
  if (node.op != Op::kAttribute) return Eval(id);
  const Value value = EvalAttribute(plan_.attributes[node.a], false);
  if (trace_ != nullptr) [[unlikely]]
    trace_->Record(node.expr, value);
  return value;
}

bool Evaluator::Base(const Attribute& attribute, bool charge, Value& value) {
  switch (attribute.base) {
    case Attribute::Base::kLocal:
      value = locals_[attribute.slot].ready ? locals_[attribute.slot].value : Local(attribute.slot);
      if (charge) Charge(1);
      break;
    case Attribute::Base::kVariable:
      value = bound_[attribute.slot] == Bound::kBound ? variables_[attribute.slot]
                                                      : Variable(attribute.slot);
      if (charge) Charge(1);
      break;
    case Attribute::Base::kNode:
      value = Eval(attribute.node);
      if (charge) Charge(1);
      break;
    case Attribute::Base::kConditional: {
      const Value condition = Eval(attribute.node);
      if (condition.is_error()) {
        value = condition;
      } else if (!condition.is_bool()) {
        value = context_.NoSuchOverload();
      } else {
        value = EvalFreeBase(condition.as_bool() ? attribute.if_true : attribute.if_false);
      }
      break;
    }
  }
  return !value.is_error();
}

bool Evaluator::QualifierKey(const Qualifier& qualifier, Value& key) {
  if (qualifier.node == 0) {
    key = qualifier.key;
  } else {
    key = qualifier.attribute_key ? EvalFreeBase(qualifier.node) : Eval(qualifier.node);
    if (key.is_error()) return false;
  }
  switch (key.tag()) {
    case Tag::kString:
    case Tag::kInt:
    case Tag::kUint:
    case Tag::kBool:
    case Tag::kDouble:
      return true;
    default:
      key = context_.Error("invalid qualifier type: " + std::string(GoTypeName(key)));
      return false;
  }
}

// Is asking for a member of this value an error, as the conformance environment has it?
bool Evaluator::BadPresence(const Value& value) const {
  return plan_.env->options.bad_presence_errors && !value.is_map() && !value.is_list() &&
         value.tag() != Tag::kHost;
}

bool Evaluator::Qualifiers(const Attribute& attribute, std::size_t count, Value& value,
                           bool& optional) {
  const Qualifier* qualifiers = plan_.qualifiers.data() + attribute.first;
  for (std::size_t i = 0; i < count; ++i) {
    const Qualifier& qualifier = qualifiers[i];
    if (value.tag() == Tag::kOptional) {
      if (!value.has_value()) {
        value = Value::OptionalNone();
        return false;
      }
      value = value.held();
      optional = true;
    }
    if (qualifier.constant_string && value.is_map()) [[likely]] {
      const Value* found = value.FindHashed(qualifier.key.as_string(), qualifier.hash);
      if (found != nullptr) {
        Charge(1);
        value = *found;
        optional = optional || qualifier.optional;
        continue;
      }
    }
    Value key;
    if (!QualifierKey(qualifier, key)) {
      Charge(1);
      value = key;
      return false;
    }
    const Value object = value;
    if ((qualifier.optional || optional) && object.tag() == Tag::kHost && key.is_string() &&
        HostTypeOf(object).has != nullptr && !HostTypeOf(object).has(object, key.as_string())) {
      value = Value::OptionalNone();
      return false;
    }
    switch (Qualify(context_, object, key, value)) {
      case Lookup::kFound:
        Charge(1);
        break;
      case Lookup::kError:
        if (!qualifier.optional && !optional) Charge(1);
        return false;
      case Lookup::kAbsent:
        if ((qualifier.optional || optional) && !BadPresence(object)) {
          value = Value::OptionalNone();
          return false;
        }
        Charge(1);
        value = AbsentError(context_, object, key);
        return false;
    }
    optional = optional || qualifier.optional;
  }
  return true;
}

Value Evaluator::EvalAttribute(const Attribute& attribute, bool charge_base) {
  Value value;
  if (!Base(attribute, charge_base, value)) return value;
  if (attribute.count == 0) return value;
  bool optional = false;
  if (!Qualifiers(attribute, attribute.count, value, optional)) return value;
  if (value.tag() == Tag::kHost && HostTypeOf(value).incomplete != nullptr) [[unlikely]] {
    return HostTypeOf(value).incomplete(context_, value);
  }
  if (!optional) return value;
  return context_.OptionalOf(value);
}

Value Evaluator::EvalPresence(const Attribute& attribute) {
  Value value;
  if (!Base(attribute, false, value)) return value;
  bool optional = false;
  if (!Qualifiers(attribute, attribute.count - 1, value, optional)) {
    if (value.is_error()) return value;
    return Value::Bool(false);
  }
  if (value.tag() == Tag::kOptional) {
    if (!value.has_value()) return Value::Bool(false);
    value = value.held();
    optional = true;
  }
  const Qualifier& last = plan_.qualifiers[attribute.first + attribute.count - 1];
  if (value.tag() == Tag::kHost && HostTypeOf(value).has != nullptr) {
    Charge(1);
    return Value::Bool(HostTypeOf(value).has(value, last.key.as_string()));
  }
  Value found;
  const Lookup outcome = Qualify(context_, value, last.key, found);
  if (outcome != Lookup::kAbsent || !optional) Charge(1);
  switch (outcome) {
    case Lookup::kFound:
      // An entry that holds an optional is present; behind an optional receiver its value decides.
      return Value::Bool(!optional || found.tag() != Tag::kOptional || found.has_value());
    case Lookup::kError:
      return found;
    case Lookup::kAbsent:
      break;
  }
  if (!optional && BadPresence(value)) return AbsentError(context_, value, last.key);
  return Value::Bool(false);
}

using doc::Tag;
using doc::Value;

namespace {

constexpr std::uint64_t kListCost = 10;
constexpr std::uint64_t kMapCost = 30;
constexpr std::uint64_t kStructCost = 40;

bool SameKey(const Value& a, const Value& b) {
  if (a.tag() != b.tag()) return false;
  if (a.is_string()) return a.as_string() == b.as_string();
  if (a.tag() == Tag::kDouble) return a.as_double() == b.as_double();
  return a.is_null() || a.bits() == b.bits();
}

}  // namespace

Value Evaluator::EvalList(const Node& node) {
  auto* items = context_.arena.AllocateArray<Value>(node.count);
  std::size_t size = 0;
  Value failure;
  for (std::size_t i = 0; i < node.count; ++i) {
    const Value item = Eval(Child(node, i));
    if (item.is_error()) {
      failure = item;
      break;
    }
    if (!plan_.optionals[node.a + i]) {
      items[size++] = item;
    } else if (item.tag() != Tag::kOptional) {
      failure = context_.Error("cannot initialize optional list element from non-optional value " +
                               ValueText(item));
      break;
    } else if (item.has_value()) {
      items[size++] = item.held();
    }
  }
  Charge(kListCost);
  if (failure.is_error()) return failure;
  return Value::List({items, size}).WithFlags(Value::kMade);
}

// The specification forbids what cel-go lets pass: keys of other kinds, and repeated keys.
Value Evaluator::StrictKeyError(std::span<const doc::MapEntry> entries, const Value& key) {
  if (!key.is_string() && !key.is_bool() && !key.is_int() && key.tag() != Tag::kUint) {
    return context_.Error("unsupported key type: " + std::string(RuntimeTypeName(key)));
  }
  for (const doc::MapEntry& entry : entries) {
    if (IsEqual(context_, entry.key, key)) {
      return context_.Error("Failed with repeated key: " + ValueText(key));
    }
  }
  return Value::Null();
}

Value Evaluator::EvalMap(const Node& node) {
  const std::size_t pairs = node.count / 2;
  auto* entries = context_.arena.AllocateArray<doc::MapEntry>(pairs);
  std::size_t size = 0;
  Value failure;
  for (std::size_t i = 0; i < pairs; ++i) {
    const Value key = Eval(Child(node, 2 * i));
    if (key.is_error()) {
      failure = key;
      break;
    }
    Value value = Eval(Child(node, 2 * i + 1));
    if (value.is_error()) {
      failure = value;
      break;
    }
    bool removed = false;
    if (plan_.optionals[node.a + 2 * i]) {
      if (value.tag() != Tag::kOptional) {
        failure = context_.Error("cannot initialize optional entry '" + ValueText(key) +
                                 "' from non-optional value " + ValueText(value));
        break;
      }
      removed = !value.has_value();
      if (!removed) value = value.held();
    }
    if (key.tag() == Tag::kBytes) return Abort(UnhashableKey(context_, key));
    // The later of two equal keys wins, in the place of the earlier one.
    std::size_t at = 0;
    while (at < size && !SameKey(entries[at].key, key)) ++at;
    if (plan_.env->options.strict_map_keys) {
      failure = StrictKeyError({entries, size}, key);
      if (failure.is_error()) break;
    }
    if (removed) {
      if (at < size) {
        for (std::size_t j = at + 1; j < size; ++j) entries[j - 1] = entries[j];
        --size;
      }
      continue;
    }
    entries[at] = {key, value};
    if (at == size) ++size;
  }
  Charge(kMapCost);
  if (failure.is_error()) return failure;
  return doc::MakeMap(context_.arena, {entries, size}).WithFlags(Value::kLiteral);
}

Value Evaluator::EvalStruct(const Node& node) {
  const StructTarget& target = plan_.structs[node.a];
  auto* entries = context_.arena.AllocateArray<doc::MapEntry>(node.count);
  std::size_t size = 0;
  Value failure;
  for (std::size_t i = 0; i < node.count; ++i) {
    Value value = Eval(Child(node, i));
    if (value.is_error()) {
      failure = value;
      break;
    }
    if (target.optional[i]) {
      if (value.tag() != Tag::kOptional) {
        failure =
            context_.Error("cannot initialize optional entry '" + std::string(target.fields[i]) +
                           "' from non-optional value " + ValueText(value));
        break;
      }
      if (!value.has_value()) continue;
      value = value.held();
    }
    const Value key = Value::String(target.fields[i]);
    std::size_t at = 0;
    while (at < size && !SameKey(entries[at].key, key)) ++at;
    entries[at] = {key, value};
    if (at == size) ++size;
  }
  Value result = failure;
  if (!failure.is_error()) {
    const Value fields = doc::MakeMap(context_.arena, {entries, size});
    result = BuildStruct(context_, target.type, target.type_name, fields);
  }
  Charge(kStructCost);
  return result;
}

Value Evaluator::EvalBlock(const Node& node) {
  for (std::size_t i = 0; i + 1 < node.count; ++i) {
    locals_[node.a + i] = Slot{Value(), Child(node, i), false};
  }
  return Eval(Child(node, node.count - std::size_t{1}));
}

}  // namespace portcullis::cel

// Operators and function calls, with what they cost (docs/spec/cel.md 9.4, 9.5, 10.1, 10.2, 10.4,
// 12, 18.3, 18.4).

#include <algorithm>
#include <cstddef>
#include <limits>
#include <string>

#include "base/work_meter.h"
#include "cel/check/env.h"
#include "cel/eval/evaluator.h"
#include "cel/eval/value_ops.h"
#include "cel/lib/format.h"
#include "go/regex.h"
#include "provider/providers.h"

namespace portcullis::cel {

using doc::Tag;
using doc::Value;

namespace {

// `==` and `!=`: a tenth of the smaller operand; 1 when the left one is a library's object.
std::uint64_t EqualityCost(const Value& a, const Value& b) {
  if (a.tag() == Tag::kHost) return 1;
  if (!a.is_string() && !a.is_list() && !a.is_map() && a.tag() != Tag::kBytes &&
      a.tag() != Tag::kOptional) {
    const std::uint64_t size = CostSize(b);
    return size == 0 ? 0 : 1;
  }
  const std::uint64_t left = CostSize(a);
  const std::uint64_t right = CostSize(b);
  return CostTenth(left < right ? left : right);
}

}  // namespace

Value Evaluator::EvalAnd(const Node& node) {
  Value failure;
  for (std::size_t i = 0; i < node.count; ++i) {
    const Value term = Eval(Child(node, i));
    if (term.is_bool()) {
      if (!term.as_bool()) return term;
      continue;
    }
    if (stopped()) return stop_;
    if (!failure.is_error()) failure = term.is_error() ? term : context_.NoSuchOverload();
  }
  return failure.is_error() ? failure : Value::Bool(true);
}

Value Evaluator::EvalOr(const Node& node) {
  Value failure;
  for (std::size_t i = 0; i < node.count; ++i) {
    const Value term = Eval(Child(node, i));
    if (term.is_bool()) {
      if (term.as_bool()) return term;
      continue;
    }
    if (stopped()) return stop_;
    if (!failure.is_error()) failure = term.is_error() ? term : context_.NoSuchOverload();
  }
  return failure.is_error() ? failure : Value::Bool(false);
}

Value Evaluator::EvalBinary(const Node& node) {
  const Value left = Eval(Child(node, 0));
  if (left.is_error() && stop_at_failed_argument_) return left;
  const Value right = Eval(Child(node, 1));
  Value result;
  if (left.is_error() || right.is_error()) [[unlikely]] {
    result = left.is_error() ? left : right;
  } else {
    switch (node.op) {
      case Op::kEqual:
        result = Equal(context_, left, right);
        break;
      case Op::kNotEqual: {
        // Only an equality that is exactly true makes it false (9.4).
        const Value same = Equal(context_, left, right);
        result = Value::Bool(!(same.is_bool() && same.as_bool()));
        break;
      }
      case Op::kCompare:
        result = Compare(context_, static_cast<Relation>(node.sub), left, right);
        break;
      case Op::kIn:
        result = In(context_, left, right);
        if (IsInternal(result)) [[unlikely]]
          return Abort(result);
        break;
      default:
        switch (node.sub) {
          case '+':
            result = Add(context_, left, right);
            if (texts_ != nullptr) [[unlikely]] {
              const Value terms[] = {left, right};
              texts_->Note(terms, result);
            }
            break;
          case '-':
            result = Subtract(context_, left, right);
            break;
          case '*':
            result = Multiply(context_, left, right);
            break;
          case '/':
            result = Divide(context_, left, right);
            break;
          default:
            result = Modulo(context_, left, right);
            break;
        }
    }
  }
  if (node.op == Op::kEqual || node.op == Op::kNotEqual) {
    Charge(EqualityCost(left, right));
  } else if (node.cost != nullptr) {
    const Value args[] = {left, right};
    Charge(node.cost(std::span<const Value>(args), result));
  } else {
    Charge(1);
  }
  return result;
}

Value Evaluator::EvalUnary(const Node& node) {
  const Value operand = Eval(Child(node, 0));
  Value result;
  if (node.op == Op::kNotStrictlyFalse) {
    result = Value::Bool(!operand.is_bool() || operand.as_bool());
  } else if (operand.is_error()) {
    result = operand;
  } else {
    result = node.op == Op::kNot ? Not(context_, operand) : Negate(context_, operand);
  }
  Charge(1);
  return result;
}

Value Evaluator::EvalInSet(const Node& node) {
  const Value element = Eval(Child(node, 0));
  if (element.is_error()) return element;
  return Value::Bool(FindMapKey(plan_.constants[node.a], element) != nullptr);
}

Value Evaluator::EvalMatches(const Node& node) {
  const Value text = Eval(Child(node, 0));
  const Value pattern = Eval(Child(node, 1));
  Value result;
  if (text.is_error()) {
    if (stop_at_failed_argument_) return text;
    result = text;
  } else if (!text.is_string()) {
    result = context_.NoSuchOverload();
  } else {
    result = Value::Bool(plan_.regexes[node.a]->PartialMatch(text.as_string()));
  }
  const Value args[] = {text, pattern};
  Charge(node.cost != nullptr ? node.cost(std::span<const Value>(args), result) : 1);
  return result;
}

Value Evaluator::EvalOptionalOr(const Node& node) {
  const Value left = Eval(Child(node, 0));
  if (left.is_error()) return left;
  const bool is_compat = node.op == Op::kOrValueCompat;
  if (is_compat) Charge(1);  // Kyverno's orValue costs as much as a function call.
  if (left.tag() != Tag::kOptional) return is_compat ? left : context_.NoSuchOverload();
  if (left.has_value()) return node.op == Op::kOptionalOr ? left : left.held();
  return Eval(Child(node, 1));
}

Value Evaluator::Dispatch(const CallTarget& target, std::span<const Value> args) {
  for (const OverloadDecl* overload : target.overloads) {
    if (overload->params.size() != args.size()) continue;
    bool fits = (overload->spec->flags & kUnguarded) != 0;
    if (!fits) {
      fits = true;
      for (std::size_t i = 0; fits && i < args.size(); ++i) {
        fits = FitsType(args[i], *overload->params[i]);
      }
    }
    if (fits) return overload->spec->call(context_, args);
  }
  return context_.Error(NoSuchOverloadText(target.name, args));
}

namespace {

// Counts the work of reading the arguments once, which the cost of a call often leaves out. Loops
// already count the calls whose arguments are short.
bool MayReadArguments(std::span<const Value> args) {
  constexpr std::size_t kShort = 256;
  std::size_t work = 0;
  for (const Value& arg : args) {
    if (arg.is_string()) work += arg.size() / base::kBytesPerUnit;
    if (arg.is_list() || arg.is_map()) work += arg.size();
  }
  return work < kShort || base::CountWork(work);
}

}  // namespace

Value Evaluator::EvalCall(const Node& node) {
  const CallTarget& target = plan_.calls[node.a];
  constexpr std::size_t kInline = 6;
  // Raw memory: every element that is read is written first.
  alignas(Value) std::byte local[kInline * sizeof(Value)];
  const std::size_t count = node.count;
  Value* args = count <= kInline ? reinterpret_cast<Value*>(local)
                                 : context_.arena.AllocateArray<Value>(count);
  const Value* failed = nullptr;
  for (std::size_t i = 0; i < count; ++i) {
    args[i] = Eval(Child(node, i));
    if (!args[i].is_error() || failed != nullptr) continue;
    // cel-go 0.30 stops at the first failing argument, 0.29 does so for three and more. What was
    // not evaluated to the end is not charged (18.2).
    if (i + 1 < count && (count >= 3 || stop_at_failed_argument_)) return args[i];
    failed = &args[i];
  }
  if (stopped()) return stop_;
  const std::span<const Value> view(args, count);
  if (!MayReadArguments(view)) return context_.Error("operation interrupted");
  Value result;
  const bool bound = node.op == Op::kCall;
  if (failed != nullptr && !(bound && (target.overloads[0]->spec->flags & kNonStrict) != 0)) {
    result = *failed;
  } else if (!bound) {
    result = Dispatch(target, view);
  } else {
    const Overload& overload = *target.overloads[0]->spec;
    bool fits = true;
    const Guard* guards = target.guards.data();
    for (std::size_t i = 0; i < target.guards.size(); ++i) {
      const Guard& guard = guards[i];
      if (guard.tag != Guard::kAny && guard.tag != static_cast<std::uint8_t>(args[i].tag())) {
        fits = false;
        break;
      }
      if (guard.deep && !FitsType(args[i], *guard.type)) {
        fits = false;
        break;
      }
    }
    result = fits ? overload.call(context_, view)
                  : context_.Error(NoSuchOverloadText(target.name, view));
  }
  if (texts_ != nullptr) [[unlikely]]
    texts_->Note(view, result);
  if (IsInternal(result)) [[unlikely]]
    return Abort(result);
  if (context_.too_large && limit_ != std::numeric_limits<std::uint64_t>::max()) [[unlikely]] {
    OutOfBudget(limit_ + 1);
    return stop_;
  }
  Charge(node.cost != nullptr ? node.cost(view, result) : 1);
  return result;
}

using doc::Tag;
using doc::Value;

namespace {

constexpr std::int64_t kMinInt = std::numeric_limits<std::int64_t>::min();

std::string_view RelationName(Relation relation) {
  switch (relation) {
    case Relation::kLess:
      return "_<_";
    case Relation::kLessEqual:
      return "_<=_";
    case Relation::kGreater:
      return "_>_";
    case Relation::kGreaterEqual:
      return "_>=_";
  }
  return "";
}

// Types that implement Receive: a wrong operand gives the plain text, not the function's name.
bool IsReceiver(const Value& value) {
  return value.is_string() || value.tag() == Tag::kDuration || value.tag() == Tag::kTimestamp;
}

// The failure when the first operand lacks the capability that the operator needs (9.5).
Value MissingTrait(CallContext& context, const Value& first, std::string_view function) {
  if (IsReceiver(first)) return context.NoSuchOverload();
  return context.Error("no such overload: " + std::string(function));
}

Value Overflow(CallContext& context) { return context.Error("integer overflow"); }
Value UnsignedOverflow(CallContext& context) { return context.Error("unsigned integer overflow"); }

Value Concat(CallContext& context, const Value& a, const Value& b, bool bytes) {
  if (a.size() == 0) return b;
  if (b.size() == 0) return a;
  const std::size_t total = std::size_t{a.size()} + b.size();
  if (!HasRoom(context.arena, total)) return context.Error(kValueTooLarge);
  char* out = static_cast<char*>(context.arena.Allocate(total, 1));
  std::memcpy(out, a.as_string().data(), a.size());
  std::memcpy(out + a.size(), b.as_string().data(), b.size());
  const std::string_view text(out, total);
  if (bytes) return Value::Bytes(text);
  return Value::String(text, static_cast<std::uint8_t>(a.flags() & b.flags() & Value::kAscii));
}

Value ConcatLists(CallContext& context, const Value& a, const Value& b) {
  if (a.size() == 0) return b;
  if (b.size() == 0) return a;
  const std::size_t total = std::size_t{a.size()} + b.size();
  if (!HasRoom(context.arena, total * sizeof(Value))) return context.Error(kValueTooLarge);
  auto* out = context.arena.AllocateArray<Value>(total);
  std::memcpy(static_cast<void*>(out), a.as_list().data(), a.as_list().size_bytes());
  if ((a.flags() & kUnorderedList) != 0) {
    if (total * b.size() > kMaxValueWeight) return context.Error(kValueTooLarge);
    Value* end = out + a.size();
    for (const Value& item : b.as_list()) {
      const auto same = [&](const Value& other) { return IsEqual(context, other, item); };
      if (std::none_of(out, end, same)) *end++ = item;
    }
    return Value::List({out, end}).WithFlags(kUnorderedList);
  }
  std::memcpy(static_cast<void*>(out + a.size()), b.as_list().data(), b.as_list().size_bytes());
  return Value::List({out, total}).WithFlags(Value::kConcat);
}

constexpr std::int64_t kMinTimestamp = -62135596800;
constexpr std::int64_t kMaxTimestamp = 253402300799;

Value AddDuration(CallContext& context, const Value& timestamp, std::int64_t ns) {
  std::int64_t seconds = timestamp.timestamp_seconds() + ns / 1'000'000'000;
  std::int64_t nanos = static_cast<std::int64_t>(timestamp.timestamp_nanos()) + ns % 1'000'000'000;
  if (nanos < 0) {
    nanos += 1'000'000'000;
    --seconds;
  } else if (nanos >= 1'000'000'000) {
    nanos -= 1'000'000'000;
    ++seconds;
  }
  if (seconds < kMinTimestamp || seconds > kMaxTimestamp) {
    return context.Error("timestamp overflow");
  }
  return Value::Timestamp(seconds, static_cast<std::uint32_t>(nanos),
                          timestamp.timestamp_offset_minutes());
}

}  // namespace

Value Compare(CallContext& context, Relation relation, const Value& a, const Value& b) {
  int order = 0;
  bool unordered = false;
  if (!CompareValues(a, b, order, unordered)) {
    if (!IsComparable(a)) return MissingTrait(context, a, RelationName(relation));
    return context.NoSuchOverload();
  }
  if (unordered) {
    if (context.options == nullptr || context.options->nan_order_errors) {
      return context.Error("NaN values cannot be ordered");
    }
    return Value::Bool(false);
  }
  switch (relation) {
    case Relation::kLess:
      return Value::Bool(order < 0);
    case Relation::kLessEqual:
      return Value::Bool(order <= 0);
    case Relation::kGreater:
      return Value::Bool(order > 0);
    case Relation::kGreaterEqual:
      return Value::Bool(order >= 0);
  }
  return Value::Bool(false);
}

Value Add(CallContext& context, const Value& a, const Value& b) {
  switch (a.tag()) {
    case Tag::kInt: {
      if (!b.is_int()) return context.NoSuchOverload();
      std::int64_t out = 0;
      if (__builtin_add_overflow(a.as_int(), b.as_int(), &out)) return Overflow(context);
      return Value::Int(out);
    }
    case Tag::kUint: {
      if (b.tag() != Tag::kUint) return context.NoSuchOverload();
      std::uint64_t out = 0;
      if (__builtin_add_overflow(a.as_uint(), b.as_uint(), &out)) return UnsignedOverflow(context);
      return Value::Uint(out);
    }
    case Tag::kDouble:
      if (b.tag() != Tag::kDouble) return context.NoSuchOverload();
      return Value::Double(a.as_double() + b.as_double());
    case Tag::kString:
    case Tag::kBytes:
      if (b.tag() != a.tag()) return context.NoSuchOverload();
      return Concat(context, a, b, a.tag() == Tag::kBytes);
    case Tag::kList:
      if (!b.is_list()) return context.NoSuchOverload();
      return ConcatLists(context, a, b);
    case Tag::kDuration:
      if (b.tag() == Tag::kTimestamp) return AddDuration(context, b, a.duration_ns());
      if (b.tag() == Tag::kDuration) {
        std::int64_t out = 0;
        if (__builtin_add_overflow(a.duration_ns(), b.duration_ns(), &out))
          return Overflow(context);
        return Value::Duration(out);
      }
      return context.NoSuchOverload();
    case Tag::kTimestamp:
      if (b.tag() != Tag::kDuration) return context.NoSuchOverload();
      return AddDuration(context, a, b.duration_ns());
    default:
      return MissingTrait(context, a, "_+_");
  }
}

Value Subtract(CallContext& context, const Value& a, const Value& b) {
  switch (a.tag()) {
    case Tag::kInt: {
      if (!b.is_int()) return context.NoSuchOverload();
      std::int64_t out = 0;
      if (__builtin_sub_overflow(a.as_int(), b.as_int(), &out)) return Overflow(context);
      return Value::Int(out);
    }
    case Tag::kUint: {
      if (b.tag() != Tag::kUint) return context.NoSuchOverload();
      std::uint64_t out = 0;
      if (__builtin_sub_overflow(a.as_uint(), b.as_uint(), &out)) return UnsignedOverflow(context);
      return Value::Uint(out);
    }
    case Tag::kDouble:
      if (b.tag() != Tag::kDouble) return context.NoSuchOverload();
      return Value::Double(a.as_double() - b.as_double());
    case Tag::kDuration: {
      if (b.tag() != Tag::kDuration) return context.NoSuchOverload();
      std::int64_t out = 0;
      if (__builtin_sub_overflow(a.duration_ns(), b.duration_ns(), &out)) return Overflow(context);
      return Value::Duration(out);
    }
    case Tag::kTimestamp: {
      if (b.tag() == Tag::kDuration) {
        if (b.duration_ns() == kMinInt) return Overflow(context);
        return AddDuration(context, a, -b.duration_ns());
      }
      if (b.tag() != Tag::kTimestamp) return context.NoSuchOverload();
      const std::int64_t seconds = a.timestamp_seconds() - b.timestamp_seconds();
      const std::int64_t nanos = static_cast<std::int64_t>(a.timestamp_nanos()) -
                                 static_cast<std::int64_t>(b.timestamp_nanos());
      std::int64_t out = 0;
      if (__builtin_mul_overflow(seconds, std::int64_t{1'000'000'000}, &out) ||
          __builtin_add_overflow(out, nanos, &out)) {
        return Overflow(context);
      }
      return Value::Duration(out);
    }
    default:
      return MissingTrait(context, a, "_-_");
  }
}

Value Multiply(CallContext& context, const Value& a, const Value& b) {
  switch (a.tag()) {
    case Tag::kInt: {
      if (!b.is_int()) return context.NoSuchOverload();
      std::int64_t out = 0;
      if (__builtin_mul_overflow(a.as_int(), b.as_int(), &out)) return Overflow(context);
      return Value::Int(out);
    }
    case Tag::kUint: {
      if (b.tag() != Tag::kUint) return context.NoSuchOverload();
      std::uint64_t out = 0;
      if (__builtin_mul_overflow(a.as_uint(), b.as_uint(), &out)) return UnsignedOverflow(context);
      return Value::Uint(out);
    }
    case Tag::kDouble:
      if (b.tag() != Tag::kDouble) return context.NoSuchOverload();
      return Value::Double(a.as_double() * b.as_double());
    default:
      return MissingTrait(context, a, "_*_");
  }
}

Value Divide(CallContext& context, const Value& a, const Value& b) {
  switch (a.tag()) {
    case Tag::kInt:
      if (!b.is_int()) return context.NoSuchOverload();
      if (b.as_int() == 0) return context.Error("division by zero");
      if (a.as_int() == kMinInt && b.as_int() == -1) return Overflow(context);
      return Value::Int(a.as_int() / b.as_int());
    case Tag::kUint:
      if (b.tag() != Tag::kUint) return context.NoSuchOverload();
      if (b.as_uint() == 0) return context.Error("division by zero");
      return Value::Uint(a.as_uint() / b.as_uint());
    case Tag::kDouble:
      if (b.tag() != Tag::kDouble) return context.NoSuchOverload();
      return Value::Double(a.as_double() / b.as_double());
    default:
      return MissingTrait(context, a, "_/_");
  }
}

Value Modulo(CallContext& context, const Value& a, const Value& b) {
  switch (a.tag()) {
    case Tag::kInt:
      if (!b.is_int()) return context.NoSuchOverload();
      if (b.as_int() == 0) return context.Error("modulus by zero");
      if (a.as_int() == kMinInt && b.as_int() == -1) return Overflow(context);
      return Value::Int(a.as_int() % b.as_int());
    case Tag::kUint:
      if (b.tag() != Tag::kUint) return context.NoSuchOverload();
      if (b.as_uint() == 0) return context.Error("modulus by zero");
      return Value::Uint(a.as_uint() % b.as_uint());
    default:
      return MissingTrait(context, a, "_%_");
  }
}

Value Negate(CallContext& context, const Value& a) {
  switch (a.tag()) {
    case Tag::kInt:
      if (a.as_int() == kMinInt) return Overflow(context);
      return Value::Int(-a.as_int());
    case Tag::kDouble:
      return Value::Double(-a.as_double());
    case Tag::kDuration:
      if (a.duration_ns() == kMinInt) return Overflow(context);
      return Value::Duration(-a.duration_ns());
    case Tag::kBool:
      return context.NoSuchOverload();
    default:
      return MissingTrait(context, a, "-_");
  }
}

Value Not(CallContext& context, const Value& a) {
  if (!a.is_bool()) return context.NoSuchOverload();
  return Value::Bool(!a.as_bool());
}

}  // namespace portcullis::cel

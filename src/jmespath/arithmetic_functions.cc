// Arithmetic on numbers, quantities and durations (docs/spec/jmespath.md 7, Arithmetic). A text is
// a quantity if it can be one, so that '5' and '1m' are none of the other two.

#include <cmath>
#include <limits>
#include <optional>
#include <string>

#include "go/text.h"
#include "go/time.h"
#include "jmespath/functions.h"
#include "schema/quantity.h"

namespace portcullis::jmespath {
namespace {

using doc::Value;
using schema::Quantity;

enum class OperandKind : std::uint8_t { kNumber, kQuantity, kDuration };

struct Operand {
  OperandKind kind = OperandKind::kNumber;
  Value number;
  Quantity quantity;
  std::int64_t duration = 0;  // nanoseconds

  double AsDouble() const { return jmespath::AsDouble(number); }
};

constexpr std::string_view kMismatch = "Types mismatch";
constexpr std::string_view kZeroDivisor = "Zero divisor passed";

bool ReadOperand(Call& call, const Value& value, Operand& out) {
  if (value.is_number()) {
    out.number = value;
    return true;
  }
  if (value.is_string()) {
    if (const auto quantity = Quantity::Parse(value.as_string()); quantity.ok()) {
      out.kind = OperandKind::kQuantity;
      out.quantity = *quantity;
      return true;
    }
    if (go::ParseGoDuration(value.as_string(), out.duration)) {
      out.kind = OperandKind::kDuration;
      return true;
    }
  }
  return call.Refuse("invalid operand");
}

struct Operands {
  Operand left;
  Operand right;
  bool Are(OperandKind a, OperandKind b) const { return left.kind == a && right.kind == b; }
};

bool ReadBoth(Call& call, Operands& out) {
  return ReadOperand(call, call.args[0], out.left) && ReadOperand(call, call.args[1], out.right);
}

constexpr std::int64_t kNanoseconds = 1'000'000'000;  // of a second

// As Go computes it, with its rounding.
double Seconds(std::int64_t duration) {
  return static_cast<double>(duration / kNanoseconds) +
         static_cast<double>(duration % kNanoseconds) / 1e9;
}

bool ReturnSeconds(Call& call, double seconds, Value& out) {
  constexpr double kLimit = 9.2e18;
  const double nanoseconds = seconds * 1e9;
  if (!(std::fabs(nanoseconds) < kLimit)) return call.Refuse("the duration is out of range");
  return call.Return(go::GoDuration(static_cast<std::int64_t>(nanoseconds)), out);
}

// A number times a quantity needs the number as one.
bool AsQuantity(Call& call, const Value& number, Quantity& out) {
  const auto quantity = Quantity::Parse(number.is_int() ? std::to_string(number.as_int())
                                                        : go::GoFloat(number.as_double()));
  if (!quantity.ok()) return call.Fail(quantity.error().message);
  out = *quantity;
  return true;
}

// `a + b` or `a - b`.
bool Sum(Call& call, const Operand& a, const Operand& b, bool subtract, Value& out) {
  if (a.kind != b.kind) return call.Refuse(kMismatch);
  if (a.kind == OperandKind::kQuantity) {
    const Quantity sum = subtract ? a.quantity.Sub(b.quantity) : a.quantity.Add(b.quantity);
    return call.Return(sum.ToString(), out);
  }
  std::int64_t whole = 0;
  const auto add = [&](std::int64_t x, std::int64_t y) {
    return subtract ? !__builtin_sub_overflow(x, y, &whole) : !__builtin_add_overflow(x, y, &whole);
  };
  if (a.kind == OperandKind::kDuration) {
    if (!add(a.duration, b.duration)) return call.Refuse("the duration is out of range");
    return call.Return(go::GoDuration(whole), out);
  }
  if (a.number.is_int() && b.number.is_int() && add(a.number.as_int(), b.number.as_int())) {
    out = Value::Int(whole);
    return true;
  }
  return call.Return(a.AsDouble() + (subtract ? -b.AsDouble() : b.AsDouble()), out);
}

bool Add(Call& call, Value& out) {
  Operands both;
  return ReadBoth(call, both) && Sum(call, both.left, both.right, false, out);
}
bool Subtract(Call& call, Value& out) {
  Operands both;
  return ReadBoth(call, both) && Sum(call, both.left, both.right, true, out);
}

// A single element is the sum, whatever it is.
bool SumOfList(Call& call, Value& out) {
  const std::span<const Value> items = call.args[0].as_list();
  if (items.empty()) return call.Refuse("at least one element in the array is required");
  out = items[0];
  for (const Value& item : items.subspan(1)) {
    Operands both;
    if (!ReadOperand(call, out, both.left) || !ReadOperand(call, item, both.right) ||
        !Sum(call, both.left, both.right, false, out)) {
      return false;
    }
  }
  return true;
}

bool Multiply(Call& call, Value& out) {
  Operands both;
  if (!ReadBoth(call, both)) return false;
  if (both.left.kind == OperandKind::kNumber) std::swap(both.left, both.right);
  const auto& [a, number] = both;
  if (number.kind != OperandKind::kNumber) return call.Refuse(kMismatch);
  if (a.kind == OperandKind::kQuantity) {
    Quantity factor;
    return AsQuantity(call, number.number, factor) &&
           call.Return(a.quantity.Multiply(factor).ToString(), out);
  }
  if (a.kind == OperandKind::kDuration) {
    return ReturnSeconds(call, Seconds(a.duration) * number.AsDouble(), out);
  }
  std::int64_t product = 0;
  if (a.number.is_int() && number.number.is_int() &&
      !__builtin_mul_overflow(a.number.as_int(), number.number.as_int(), &product)) {
    out = Value::Int(product);
    return true;
  }
  return call.Return(a.AsDouble() * number.AsDouble(), out);
}

// Gives an amount below 1000 at least three decimals, which its quotient then has too. Such an
// amount may count CPUs. A larger one may count bytes, which must stay whole.
Quantity WithThousandths(const Quantity& amount) {
  constexpr double kLimit = 1000;
  if (std::fabs(amount.AsApproximateFloat()) >= kLimit) return amount;
  static const Quantity kThousandth = *Quantity::Parse("1m");
  return amount.Add(kThousandth).Sub(kThousandth);
}

bool Divide(Call& call, Value& out) {
  Operands both;
  if (!ReadBoth(call, both)) return false;
  const auto& [a, b] = both;
  if (a.kind != b.kind && b.kind != OperandKind::kNumber) return call.Refuse(kMismatch);
  const bool is_zero = b.kind == OperandKind::kQuantity   ? b.quantity.Sign() == 0
                       : b.kind == OperandKind::kDuration ? b.duration == 0
                                                          : b.AsDouble() == 0;
  if (is_zero) return call.Refuse(kZeroDivisor);
  if (both.Are(OperandKind::kQuantity, OperandKind::kQuantity)) {
    return call.Return(a.quantity.AsApproximateFloat() / b.quantity.AsApproximateFloat(), out);
  }
  if (both.Are(OperandKind::kDuration, OperandKind::kDuration)) {
    return call.Return(Seconds(a.duration) / Seconds(b.duration), out);
  }
  if (a.kind == OperandKind::kQuantity) {
    Quantity divisor;
    return AsQuantity(call, b.number, divisor) &&
           call.Return(WithThousandths(a.quantity).Divide(divisor).ToString(), out);
  }
  if (a.kind == OperandKind::kDuration) {
    return ReturnSeconds(call, Seconds(a.duration) / b.AsDouble(), out);
  }
  return call.Return(a.AsDouble() / b.AsDouble(), out);
}

std::optional<std::int64_t> WholeNumber(const Operand& operand) {
  if (operand.kind == OperandKind::kQuantity) return operand.quantity.Whole();
  if (operand.kind == OperandKind::kDuration) return operand.duration;
  if (operand.number.is_int()) return operand.number.as_int();
  const double number = operand.number.as_double();
  constexpr double kLimit = 9.2e18;
  if (number != std::trunc(number) || !(std::fabs(number) < kLimit)) return std::nullopt;
  return static_cast<std::int64_t>(number);
}

bool Modulo(Call& call, Value& out) {
  Operands both;
  if (!ReadBoth(call, both)) return false;
  const auto& [a, b] = both;
  if (a.kind != b.kind) return call.Refuse(kMismatch);
  const std::optional<std::int64_t> dividend = WholeNumber(a);
  const std::optional<std::int64_t> divisor = WholeNumber(b);
  if (!dividend || !divisor) return call.Refuse("Non-integer argument(s) passed for modulo");
  if (*divisor == 0) return call.Refuse(kZeroDivisor);
  const std::int64_t rest = *divisor == -1 ? 0 : *dividend % *divisor;
  if (a.kind == OperandKind::kNumber) {
    out = Value::Int(rest);
    return true;
  }
  return call.Return(a.kind == OperandKind::kDuration
                         ? go::GoDuration(rest)
                         : Quantity::FromInt(rest, a.quantity.format()).ToString(),
                     out);
}

// Half away from zero.
bool Round(Call& call, Value& out) {
  Operand number;
  Operand decimals;
  number.number = call.args[0];
  decimals.number = call.args[1];
  const std::optional<std::int64_t> places = WholeNumber(decimals);
  if (!places) return call.Refuse("Non-integer argument(s) passed for round off");
  if (*places < 0) return call.Refuse("argument is out of bounds");
  out = number.number;
  if (out.is_int()) return true;
  const double shift = std::pow(10.0, static_cast<double>(*places));
  const double rounded = std::round(number.AsDouble() * shift) / shift;
  // With more decimals than a number has there is nothing to round.
  return !std::isfinite(rounded) || call.Return(rounded, out);
}

constexpr FunctionRow kArithmeticRows[] = {
    {"add", "any, any", "any", Add, "the sum of two numbers, quantities or durations"},
    {"divide", "any, any", "any", Divide, "the quotient of numbers, quantities or durations"},
    {"modulo", "any, any", "any", Modulo, "the remainder of integer division"},
    {"multiply", "any, any", "any", Multiply, "multiplies a number, quantity or duration"},
    {"round", "number, number", "number", Round, "rounds to a number of decimal places"},
    {"subtract", "any, any", "any", Subtract, "the difference of numbers, quantities or durations"},
    {"sum", "array", "any", SumOfList, "the sum of numbers, quantities or durations"},
};

}  // namespace

std::span<const FunctionRow> ArithmeticFunctions() { return kArithmeticRows; }

}  // namespace portcullis::jmespath

#ifndef PORTCULLIS_JMESPATH_FUNCTIONS_H_
#define PORTCULLIS_JMESPATH_FUNCTIONS_H_

// The functions of the language (docs/spec/jmespath.md 6, 7): tables of names, signatures and
// implementations.
//
//   {"length", "string|array|object", "number", Length},
//
// The evaluator checks arguments against the signature before it calls an implementation, which may
// therefore rely on their types. Implementations change nothing and make their results in the
// arena. Internal to this folder, but for the list of functions.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "jmespath/jmespath.h"

namespace portcullis::jmespath {

class Evaluator;

// No text or list that a function makes may be larger.
inline constexpr std::size_t kMaxResultBytes = std::size_t{64} << 20;

// One call of a function: its arguments, and what it needs for its answer.
class Call {
 public:
  Call(Evaluator& evaluator, base::Arena& call_arena, Host& call_host, std::string_view function,
       std::span<const doc::Value> arguments)
      : arena(call_arena),
        host(call_host),
        name(function),
        args(arguments),
        evaluator_(evaluator) {}

  base::Arena& arena;
  Host& host;
  std::string_view name;
  std::span<const doc::Value> args;

  std::string_view Text(std::size_t i) const { return args[i].as_string(); }

  // Both return false, so that an implementation ends with `return call.Fail(...)`. Refuse puts
  // `JMESPath function 'name': ` before the text.
  bool Fail(std::string_view text);
  bool Refuse(std::string_view text);

  // Returns true, with a copy of `text` as the result; false when it is too large.
  bool Return(std::string_view text, doc::Value& out);
  bool Return(double number, doc::Value& out);
  // False, with Go's text, if `value` holds a number that no JSON shows.
  bool CheckPrintable(const doc::Value& value);
  // Whether `bytes` more may be taken from the arena, and steps for working on them.
  bool Reserve(std::size_t bytes);
  // Charges for reading `bytes` without allocating them.
  bool Scan(std::size_t bytes);

  // The value of the expression that argument `i` refers to, on `element`. A missing key is null.
  bool Apply(std::size_t i, const doc::Value& element, doc::Value& out);

 private:
  Evaluator& evaluator_;
};

using Implementation = bool (*)(Call& call, doc::Value& out);

// The types of one parameter, in the order in which messages list them.
enum class Type : std::uint8_t {
  kNumber,
  kString,
  kArray,
  kObject,
  kArrayOfNumbers,
  kArrayOfStrings,
  kExpref,
  kAny,
};
std::string_view TypeName(Type type);

// What a result depends on beside the arguments.
enum class Source : std::uint8_t { kArguments, kClock, kRandom };

// One row of a table. Parameters are separated by ", ", their types by "|"; "..." behind the last
// one: any number of them, at least one. `kAnyArity` instead: the arguments are not looked at.
struct FunctionRow {
  std::string_view name;
  std::string_view parameters;
  std::string_view result;
  Implementation run;
  std::string_view note = {};  // what `jp function` says about it
  Source source = Source::kArguments;
};
inline constexpr std::string_view kAnyArity = "*";

struct Function {
  const FunctionRow* row = nullptr;
  std::vector<std::vector<Type>> parameters;
  bool variadic = false;
  bool any_arity = false;

  bool TakesCount(std::size_t count) const {
    return any_arity || (variadic ? count >= parameters.size() : count == parameters.size());
  }
  // "join() takes 2 arguments, but is called with 1".
  std::string WrongCountText(std::size_t count) const;
  bool TakesExpression(std::size_t i) const {
    return i < parameters.size() && parameters[i].front() == Type::kExpref;
  }
};

// Null: there is none of this name.
const Function* FindFunction(std::string_view name);
// The same among those that only assertion trees have.
const Function* FindAssertionFunction(std::string_view name);
// All functions, sorted by name.
std::span<const Function> AllFunctions();

// The tables.
std::span<const FunctionRow> BuiltinFunctions();
std::span<const FunctionRow> TextFunctions();
std::span<const FunctionRow> DataFunctions();
std::span<const FunctionRow> TimeFunctions();
std::span<const FunctionRow> ArithmeticFunctions();
std::span<const FunctionRow> AssertionFunctions();

// A number of either type.
inline double AsDouble(const doc::Value& number) {
  return number.is_int() ? static_cast<double>(number.as_int()) : number.as_double();
}

// `value` as an expression shows it in a text: a string as it is, all else as compact JSON.
bool ToText(Call& call, const doc::Value& value, std::string_view& out);

}  // namespace portcullis::jmespath

#endif  // PORTCULLIS_JMESPATH_FUNCTIONS_H_

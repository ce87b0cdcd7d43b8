// Calls every JMESPath function with extreme values: see README.md.

#include <gtest/gtest.h>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "guard.h"
#include "jmespath/functions.h"
#include "jmespath/jmespath.h"
#include "samples.h"

namespace portcullis::extremes {
namespace {

class PathHost final : public jmespath::Host {
 public:
  const provider::Clock* clock() override { return &clock_; }
  std::string_view Spend(std::uint32_t /*steps*/) override { return Interruption(); }

 private:
  provider::FixedClock clock_{0};
};

Samples SamplesOfPathType(jmespath::Type type) {
  using jmespath::Type;
  switch (type) {
    case Type::kNumber:
      return Joined({Integers(), Doubles()});
    case Type::kString:
      return Strings();
    case Type::kArray:
      return AnyLists();
    case Type::kObject:
      return Maps();
    case Type::kArrayOfNumbers:
      return ListsOf(SamplesOfPathType(Type::kNumber));
    case Type::kArrayOfStrings:
      return ListsOf(Strings());
    case Type::kExpref:
      return {{"&@", {}, false, true}};
    case Type::kAny:
      return Anything();
  }
  return {};
}

std::vector<Samples> ParametersOf(const jmespath::Function& function) {
  std::vector<Samples> parameters;
  for (const std::vector<jmespath::Type>& types : function.parameters) {
    Samples samples = WrongTypes();
    for (const jmespath::Type type : types) samples = Joined({samples, SamplesOfPathType(type)});
    parameters.push_back(samples);
  }
  if (function.variadic) parameters.push_back(parameters.back());
  return parameters;
}

// The call, with `operand` for each argument that is not an expression.
std::string PathCall(const jmespath::Function& function, std::size_t count,
                     const std::function<std::string(std::size_t)>& operand) {
  std::vector<std::string> operands;
  operands.reserve(count);
  for (std::size_t i = 0; i < count; ++i)
    operands.push_back(function.TakesExpression(i) ? "&@" : operand(i));
  return std::string(function.row->name) + "(" + absl::StrJoin(operands, ", ") + ")";
}

void WalkPathFunction(const jmespath::Function& function) {
  const std::vector<Samples> parameters = ParametersOf(function);
  const std::size_t count = parameters.size();
  const jmespath::ParseOptions options{.variables = true};
  PathHost host;

  const auto computed = jmespath::Expression::Parse(
      PathCall(function, count, [](std::size_t i) { return "[" + std::to_string(i) + "]"; }),
      options);
  ASSERT_TRUE(computed.ok() && computed->unknown_functions().empty()) << function.row->name;
  EXPECT_TRUE(Survives([&] {
    ForEachPair(parameters, [&](const Arguments& arguments) {
      const auto text = [&](std::size_t i) { return arguments[i]->text; };
      Guarded("computed " + PathCall(function, count, text), [&](base::Arena& arena) {
        std::vector<doc::Value> values;
        for (const Sample* argument : arguments) values.push_back(argument->value);
        computed->Evaluate(doc::Value::List(values), host, arena);
      });
    });
    ForEachLiteral(parameters, [&](const Arguments& arguments) {
      const std::string call =
          PathCall(function, count, [&](std::size_t i) { return "`" + arguments[i]->text + "`"; });
      Guarded(call, [&](base::Arena& arena) {
        const auto literal = jmespath::Expression::Parse(call, options);
        if (literal.ok()) literal->Evaluate(doc::Value::EmptyMap(), host, arena);
      });
    });
  }));
}

TEST(ExtremeValues, EveryJmespathFunctionReturns) {
  ASSERT_FALSE(jmespath::AllFunctions().empty());
  for (const jmespath::Function& function : jmespath::AllFunctions()) WalkPathFunction(function);
  for (const jmespath::FunctionRow& row : jmespath::AssertionFunctions()) {
    WalkPathFunction(*jmespath::FindAssertionFunction(row.name));
  }
}

}  // namespace
}  // namespace portcullis::extremes

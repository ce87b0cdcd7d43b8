// Calls every JMESPath function with extreme values: see README.md.

#include <gtest/gtest.h>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "declarations.h"
#include "guard.h"
#include "jmespath/functions.h"
#include "jmespath/jmespath.h"
#include "samples.h"

namespace portcullis::extremes {
namespace {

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

// The call, with each operand that is not an expression between `open` and `close`.
std::string PathCall(const jmespath::Function& function, std::vector<std::string> operands,
                     char open, char close) {
  for (std::size_t i = 0; i < operands.size(); ++i) {
    operands[i] = function.TakesExpression(i) ? "&@" : open + operands[i] + close;
  }
  return std::string(function.row->name) + "(" + absl::StrJoin(operands, ", ") + ")";
}

void WalkPathFunction(const jmespath::Function& function) {
  const std::vector<Samples> parameters = ParametersOf(function);
  const jmespath::ParseOptions options{.variables = true};
  std::vector<std::string> indexes;
  while (indexes.size() < parameters.size()) indexes.push_back(std::to_string(indexes.size()));
  const auto computed = jmespath::Expression::Parse(PathCall(function, indexes, '[', ']'), options);
  ASSERT_TRUE(computed.ok() && computed->unknown_functions().empty()) << function.row->name;

  PathHost host;
  Calls calls;
  calls.text = [&](const std::vector<std::string>& operands) {
    return PathCall(function, operands, '`', '`');
  };
  calls.computed = [&](const Arguments& arguments, base::Arena& arena) {
    auto* const values = arena.AllocateArray<doc::Value>(arguments.size());
    for (std::size_t i = 0; i < arguments.size(); ++i) values[i] = arguments[i]->value;
    computed->Evaluate(doc::Value::List({values, arguments.size()}), host, arena);
  };
  calls.literal = [&](const std::string& expression, base::Arena& arena) {
    const auto literal = jmespath::Expression::Parse(expression, options);
    if (literal.ok()) literal->Evaluate(doc::Value::EmptyMap(), host, arena);
  };
  EXPECT_TRUE(Survives(parameters, calls));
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

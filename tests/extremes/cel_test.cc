// Calls every overload of every CEL environment with extreme values: see README.md.

#include <gtest/gtest.h>
#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "cel/check/environments.h"
#include "cel/eval/program.h"
#include "cel/k8s/libraries.h"
#include "cel/kyverno/libraries.h"
#include "declarations.h"
#include "guard.h"
#include "samples.h"

namespace portcullis::extremes {
namespace {

using cel::TypeKind;
using doc::Value;
using Environment = std::shared_ptr<const cel::Env>;

// The libraries' variables, and the arguments as a0, a1 and so on.
class Variables final : public cel::Activation {
 public:
  Variables(const Arguments& arguments, base::Arena& arena)
      : arguments_(arguments), arena_(arena) {}

  bool Resolve(std::string_view name, Value& out) override {
    if (name.size() == 2 && name[0] == 'a') {
      out = arguments_.at(static_cast<std::size_t>(name[1] - '0'))->value;
    } else if (name == "authorizer") {
      out = cel::MakeAuthorizer(arena_);
    } else {
      return cel::KyvernoVariable(name, "", arena_, out);
    }
    return true;
  }

 private:
  const Arguments& arguments_;
  base::Arena& arena_;
};

Value Evaluate(const cel::Program& program, const Arguments& arguments, base::Arena& arena) {
  World world;
  Variables variables(arguments, arena);
  return cel::Evaluate(program, variables, arena, {.host = &world}).value;
}

std::shared_ptr<const cel::Program> Compile(const Environment& environment, std::string_view text) {
  cel::CompileFailure failure;
  return cel::Compile(environment, text, failure);
}

// The samples of each type in one environment.
class TypeSamples {
 public:
  explicit TypeSamples(Environment environment) : environment_(std::move(environment)) {}

  // Empty if no expression has this type.
  const Samples& Of(const cel::Type& type) {
    // A type that is still being made has no samples, which ends the recursion.
    const auto [known, is_new] = known_.try_emplace(cel::CheckerName(type));
    if (is_new) known->second = Make(type);
    return known->second;
  }

  // The samples for each parameter; fewer if one of them has none.
  std::vector<Samples> Of(const cel::OverloadDecl& overload) {
    std::vector<Samples> parameters;
    for (const cel::Type* type : overload.params) {
      if (!Of(*type).empty()) parameters.push_back(Of(*type));
    }
    return parameters;
  }

 private:
  Samples Make(const cel::Type& type) {
    switch (type.kind) {
      case TypeKind::kBool:
        return Evaluated({"true", "false"});
      case TypeKind::kInt:
        return Integers();
      case TypeKind::kUint:
        return Evaluated({"1u", "0u", "64u", "9223372036854775808u", "18446744073709551615u"});
      case TypeKind::kDouble:
        return Doubles();
      case TypeKind::kString:
        return Strings();
      case TypeKind::kBytes:
        return Bytes();
      case TypeKind::kDuration:
        return Evaluated({"duration('1ns')", "duration('0s')",
                          "duration('2562047h47m16.854775807s')",
                          "duration('-2562047h47m16.854775808s')"});
      case TypeKind::kTimestamp:
        return Evaluated({"timestamp(0)", "timestamp('0001-01-01T00:00:00Z')",
                          "timestamp('9999-12-31T23:59:59.999999999Z')",
                          "timestamp('1969-12-31T23:59:59.5-23:59')"});
      case TypeKind::kList:
        return IsOpen(*type.params[0]) ? AnyLists() : ListsOf(Of(*type.params[0]));
      case TypeKind::kMap:
        return Joined({Maps(), Evaluated({"{1: 1}", "{true: [1]}"})});
      case TypeKind::kOptional:
        return Optionals(Of(*type.params[0]));
      case TypeKind::kOpaque:
      case TypeKind::kStruct:
        return Constructed(type);
      default:
        return Joined({Anything(), Evaluated({"1u", "b''", "duration('1s')", "timestamp(0)", "int",
                                              "optional.none()", "ip('::')", "{1: 1}"})});
    }
  }

  static bool IsOpen(const cel::Type& type) {
    return cel::IsDyn(type) || type.kind == TypeKind::kParam;
  }

  static Samples Bytes() {
    Samples samples = Strings();
    for (Sample& sample : samples) {
      sample.value = Value::Bytes(sample.value.as_string());
      if (sample.has_literal()) sample.text = "bytes(" + sample.text + ")";
    }
    return samples;
  }

  Samples Optionals(Samples samples) {
    for (Sample& sample : samples) {
      sample.value = Value::OptionalOf(SampleArena().New<Value>(sample.value));
      if (sample.has_literal()) sample.text = "optional.of(" + sample.text + ")";
    }
    return Joined({samples, Evaluated({"optional.none()"})});
  }

  // The values of those expressions that have one. The first is common.
  Samples Evaluated(const std::vector<std::string>& expressions) {
    Samples samples;
    for (const std::string& text : expressions) {
      const auto program = Compile(environment_, text);
      if (program == nullptr) continue;
      programs_.push_back(program);
      const Value value = Evaluate(*program, {}, SampleArena());
      if (!value.is_error()) samples.push_back({text, value, false, samples.empty()});
    }
    return samples;
  }

  // The values of a library's type: its variables, its empty message, and what functions return.
  Samples Constructed(const cel::Type& type) {
    std::vector<std::string> expressions = {std::string(type.name) + "{}"};
    for (const std::string& name : environment_->VariableNames()) {
      if (cel::TypesEqual(*environment_->FindVariable(name), type)) expressions.push_back(name);
    }
    for (const cel::OverloadDecl* overload : OverloadsOf(*environment_)) {
      if (!cel::TypesEqual(*overload->result, type)) continue;
      const std::vector<Samples> parameters = Of(*overload);
      if (parameters.size() != overload->params.size()) continue;
      if (parameters.empty()) expressions.push_back(CallText(*overload, {}));
      ForEachLiteral(parameters, [&](const Arguments& arguments) {
        expressions.push_back(CallText(*overload, TextsOf(arguments)));
      });
    }
    // A builder accepts any string, and would have thousands of values.
    constexpr std::size_t kMost = 16;
    Samples samples = Evaluated(expressions);
    samples.resize(std::min(samples.size(), kMost));
    return samples;
  }

  Environment environment_;
  std::map<std::string, Samples> known_;
  std::vector<std::shared_ptr<const cel::Program>> programs_;  // values point into them
};

void WalkOverload(const Environment& parent, const cel::OverloadDecl& overload,
                  std::vector<Samples> parameters) {
  const auto environment = std::make_shared<cel::Env>(parent);
  cel::Overload alias = *overload.spec;
  alias.id = alias.function = kAlias;
  environment->AddLibrary({kAlias, {&alias, 1}});
  // The fields of an object have no declared type, so any value can reach any parameter.
  std::vector<std::string> names;
  for (Samples& samples : parameters) {
    samples = Joined({samples, WrongTypes()});
    names.push_back("a" + std::to_string(names.size()));
    environment->AddVariable(names.back(), &cel::types::kDyn);
  }
  const auto computed = Compile(environment, CallText(overload, names));
  ASSERT_NE(computed, nullptr) << "cannot compile " << CallText(overload, names);
  Calls calls;
  calls.text = [&](const std::vector<std::string>& operands) {
    return CallText(overload, operands);
  };
  calls.computed = [&](const Arguments& arguments, base::Arena& arena) {
    Evaluate(*computed, arguments, arena);
  };
  calls.literal = [&](const std::string& expression, base::Arena& arena) {
    if (const auto literal = Compile(environment, expression)) Evaluate(*literal, {}, arena);
  };
  EXPECT_TRUE(Survives(parameters, calls));
}

TEST(ExtremeValues, EveryCelOverloadReturns) {
  // Environments share most overloads. Each is walked in the first one that has it.
  std::set<std::pair<std::string, cel::NativeFunction>> walked;
  std::set<std::string_view> without_values;
  for (const std::string& name : EnvironmentNames()) {
    SCOPED_TRACE(name);
    const Environment environment = cel::EnvironmentByName(name);
    ASSERT_NE(environment, nullptr);
    TypeSamples samples(environment);
    for (const cel::OverloadDecl* overload : OverloadsOf(*environment)) {
      const cel::Overload& row = *overload->spec;
      if (row.call == nullptr) continue;  // syntax that the evaluator implements, such as `&&`
      if (!walked.emplace(std::string(row.id).append(row.signature), row.call).second) continue;
      std::vector<Samples> parameters = samples.Of(*overload);
      if (parameters.size() == overload->params.size()) {
        WalkOverload(environment, *overload, std::move(parameters));
      } else {
        without_values.insert(row.id);
      }
    }
  }
  // No function returns a key set, because jwks.Fetch always fails.
  EXPECT_EQ(without_values, std::set<std::string_view>{"decode_string_set"});
}

}  // namespace
}  // namespace portcullis::extremes

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <string_view>

#include "cel/check/environments.h"
#include "cel/eval/program.h"
#include "guide/error_help.h"
#include "guide/functions.h"

namespace portcullis::guide {
namespace {

std::string Help(std::string_view source, std::string_view environment = "kyverno-vpol") {
  return HelpForExpression(*cel::EnvironmentByName(environment), source).text;
}

TEST(ErrorHelpTest, SaysWhatWasMeant) {
  struct Case {
    std::string_view source, help;
  };
  const Case cases[] = {
      {"size(object.spec.containers) = 1", "write `==`"},
      {"true and false", "`&&`"},
      {"true or false", "`||`"},
      {"not true", "`!x`"},
      {"true | false", "`||`"},
      {"true & false", "`&&`"},
      {"object.metadata.name.startswith('a')", "did you mean `startsWith`?"},
      {"obj.spec == null", "did you mean `object`?"},
      {"spec.replicas > 1", "did you mean `object.spec`?"},
      {"object.spec.containers.all(c -> c.image != '')", "arrow functions"},
      {"image('nginx').domain() == 'x'", "registry"},
      {"'1' < 2", "write 1 without quotes"},
      {"'a' + 1", "string(x)"},
      {"quantity('1Gi') > quantity('1')", "isGreaterThan"},
      {"object.metadata.name.length() > 1", "size(x)"},
      {"object.a ? 'x'", ""},
      {"(object.a == 1", "`(` in column 1 is not closed"},
      {"object.a == 'x", "has no closing '"},
      {"has(object)", "takes a field"},
      {"object.spec?.replicas == 1", "`a.?b`"},
      {"object.x == 5Gi", "quantity('5Gi')"},
      {"['a'].startsWith('a')", "list.all(x, x.startsWith(...))"},
      {"request.user == 'a'", "userInfo"},
      {"{{ request.object }}", "ClusterPolicy"},
      {"object.spec.containers.any(c, c.name == 'a')", "exists"},
  };
  for (const Case& one : cases) {
    const std::string help = Help(one.source);
    EXPECT_NE(help.find(one.help), std::string::npos) << one.source << "\n  " << help;
  }
  EXPECT_EQ(Help("object.spec.replicas > 1"), "");
}

TEST(ErrorHelpTest, GivesAnAbsentFieldADefault) {
  EXPECT_NE(HelpForEvaluation("error: no such key: labels", "object.metadata.labels.team == 'a'",
                              "metadata.labels.team", "")
                .text.find("`object.metadata.?labels.team.orValue(DEFAULT)`"),
            std::string::npos);
  EXPECT_NE(HelpForEvaluation("no such key: team", "object.metadata.labels['team'] == 'a'", "", "")
                .text.find("`object.metadata.?labels['team'].orValue(DEFAULT)`"),
            std::string::npos);
  EXPECT_EQ(
      HelpForEvaluation("no such overload", "object.spec.replicas < 5", "spec.replicas", "\"3\"")
          .text,
      "`spec.replicas` is a string, and `5` an int: convert it, `int(...)`");
  EXPECT_EQ(HelpForEvaluation("it is too late", "true", "", "").text, "");
}

TEST(ErrorHelpTest, ReadsTheServersText) {
  cel::CompileFailure failure;
  const std::string source = "true &&\n  object.metadata.name.startswith('a')";
  EXPECT_EQ(cel::Compile(cel::EnvironmentByName("k8s"), source, failure), nullptr);
  std::size_t begin = 0;
  const std::string message = "Invalid value: ...: " + failure.message;
  const auto found = FindExpressionErrors(message, &begin);
  EXPECT_EQ(begin, 20U);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].text, "undeclared reference to 'startswith'");
  EXPECT_EQ(found[0].line, 2U);
  EXPECT_EQ(found[0].mark, 24U);
  EXPECT_EQ(found[0].mark_size, 10U);
}

TEST(FunctionsTest, EveryFunctionHasANote) {
  const std::vector<std::string> missing = FunctionsWithoutNote();
  std::string text;
  for (const std::string& one : missing) text += one + "\n";
  EXPECT_EQ(text, "");
}

// All examples compile, and all that need nothing from outside give a value.
TEST(FunctionsTest, EveryExampleWorks) {
  const std::set<std::string_view> outside = {"Cluster and external lookups", "Image signatures"};
  for (const FunctionEntry& entry : ListFunctions()) {
    EXPECT_NE(entry.environment, nullptr) << entry.name() << " is in no environment";
    EXPECT_FALSE(entry.signatures.empty()) << entry.name();
    const std::string value = EvaluateExample(entry);
    EXPECT_FALSE(value.starts_with("error: ")) << entry.note->example << "\n" << value;
    const bool asks = outside.contains(entry.note->group) ||
                      entry.note->example.find("object.") != std::string_view::npos ||
                      entry.note->function == "jwks.Fetch";
    EXPECT_TRUE(asks || !value.empty()) << entry.note->example;
  }
}

}  // namespace
}  // namespace portcullis::guide

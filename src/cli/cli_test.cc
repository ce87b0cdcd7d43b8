// Parts of the commands that need no process of their own; the rest is in tests/cli.

#include <gtest/gtest.h>

#include "base/arena.h"
#include "cel/check/environments.h"
#include "cel/eval/program.h"
#include "cli/args/args_parts.h"
#include "cli/run/explain_tree.h"
#include "cli/run/mutated_output.h"
#include "json/json.h"
#include "project/config/config.h"

namespace portcullis::cli {
namespace {

doc::Value Json(base::Arena& arena, std::string_view text) {
  auto parsed = json::Parse(text, arena);
  EXPECT_TRUE(parsed.ok()) << text;
  return parsed.ok() ? parsed.value() : doc::Value();
}

TEST(ChangesTest, ListsWhatWasAddedChangedAndRemoved) {
  base::Arena arena;
  const auto changes = Changes(Json(arena, R"({"a": 1, "b": [1, 2], "c": {"d": true}})"),
                               Json(arena, R"({"a": 2, "b": [1, 3, 4], "c": {}, "e.f": null})"));
  std::string all;
  for (const report::Change& change : changes) {
    all += change.path + " " + change.before + ">" + change.after + "\n";
  }
  EXPECT_EQ(all, "a 1>2\nb[1] 2>3\nb[2] >4\nc.d true>\n[\"e.f\"] >null\n");
}

TEST(ProjectConfigTest, EveryKeyHasItsOption) {
  Parsed parsed;
  const std::unique_ptr<CLI::App> app = MakeApp(parsed);
  const CLI::App* apply = app->get_subcommand("apply");
  for (const project::ConfigKey& key : project::ConfigKeys()) {
    const std::string option(key.option.empty() ? "policies" : key.option);
    EXPECT_NE(apply->get_option_no_throw(option.substr(0, option.find('='))), nullptr) << key.name;
  }
}

TEST(ExplainTreeTest, ShowsValuesAndWhatWasNotEvaluated) {
  auto env = std::make_shared<cel::Env>(cel::EnvironmentByName("cel"));
  env->AddVariable("x", &cel::types::kDyn);
  cel::CompileFailure failure;
  const auto program = cel::Compile(env, "x.a == 1 || x.b.c > 2", failure);
  ASSERT_NE(program, nullptr) << failure.message;
  base::Arena arena;
  cel::MapActivation activation;
  activation.Bind("x", Json(arena, R"({"a": 1})"));
  cel::Trace trace;
  cel::EvalOptions options;
  options.trace = &trace;
  cel::Evaluate(*program, activation, arena, options);
  const ExplainNode tree = BuildTree(program->checked().ast, trace);
  EXPECT_EQ(tree.value, "true");
  ASSERT_EQ(tree.children.size(), 2U);
  EXPECT_EQ(tree.children[0].text, "x.a == 1");
  EXPECT_EQ(tree.children[0].value, "true");
  ASSERT_EQ(tree.children[0].children.size(), 1U);
  EXPECT_EQ(tree.children[0].children[0].value, "1");
  EXPECT_EQ(tree.children[1].text, "x.b.c > 2");
  EXPECT_TRUE(tree.children[1].value.empty());
  EXPECT_TRUE(tree.children[1].children.empty());
}

}  // namespace
}  // namespace portcullis::cli

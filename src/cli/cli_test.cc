// Parts of the commands that need no process of their own; the rest is in tests/cli.

#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include "base/arena.h"
#include "cel/check/environments.h"
#include "cel/eval/program.h"
#include "cli/args/settings.h"
#include "cli/declarations/declarations.h"
#include "json/json.h"
#include "pipeline/changes/mutated_output.h"
#include "pipeline/session/explain_tree.h"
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
  const auto changes =
      pipeline::Changes(Json(arena, R"({"a": 1, "b": [1, 2], "c": {"d": true}})"),
                        Json(arena, R"({"a": 2, "b": [1, 3, 4], "c": {}, "e.f": null})"));
  std::string all;
  for (const report::Change& change : changes) {
    all += change.path + " " + change.before + ">" + change.after + "\n";
  }
  EXPECT_EQ(all, "a 1>2\nb[1] 2>3\nb[2] >4\nc.d true>\n[\"e.f\"] >null\n");
}

// Settings are read from any command that has the flag, so one declaration must be enough.
TEST(DeclarationsTest, EveryKeyIsAFlagOfApplyAndEveryFileOfDiffHasAnOrigin) {
  Parsed parsed;
  Command program(About{});
  DeclareProgram(program, parsed);
  const Settings settings(program);
  const auto command = [&](std::string_view name) -> const Command& {
    return *std::ranges::find(program.commands, name, &Command::name);
  };
  for (const project::ConfigKey& key : settings.keys()) {
    const Flag* flag = command("apply").Find(key.flag);
    ASSERT_NE(flag, nullptr) << key.name;
    EXPECT_EQ(flag->origin != Origin::kThisRun, settings.IsFromRevision(key)) << key.name;
    if (flag->origin == Origin::kThisRun) continue;
    const Flag* in_diff = command("diff").Find(key.flag);
    ASSERT_NE(in_diff, nullptr) << key.name;
    EXPECT_EQ(in_diff->origin, flag->origin) << key.name;
  }
  for (const Flag& flag : command("diff").flags) {
    const bool names_files = flag.value.starts_with("PATH") || flag.value.starts_with("FILE");
    EXPECT_TRUE(flag.origin == Origin::kThisRun || !names_files || flag.input != nullptr)
        << "declare it with AddInput: " << flag.help;
  }
}

void ExpectWhole(const Command& command) {
  SCOPED_TRACE(command.path);
  for (const Command& inner : command.commands) ExpectWhole(inner);
  if (!command.commands.empty() || command.name == "help") return;
  EXPECT_NE(command.run, nullptr);
  EXPECT_EQ(command.examples.size(), 2U);
  std::vector<std::string> named(command.common.begin(), command.common.end());
  for (const Flag& flag : command.flags) {
    if (!flag.needs.empty()) named.emplace_back(flag.needs);
    named.insert(named.end(), flag.excludes.begin(), flag.excludes.end());
    if (!flag.names.empty()) {
      EXPECT_EQ(flag.value.empty(), flag.is_switch()) << flag.names.front();
    }
    EXPECT_TRUE(flag.is_list() || !flag.value.ends_with("...")) << flag.help;
  }
  for (const std::string_view example : command.examples) {
    const std::size_t start = example.find(command.path);
    ASSERT_NE(start, std::string_view::npos) << example;
    std::istringstream words{std::string(example.substr(start))};
    for (std::string word; words >> word && word != "|";) {
      if (word.size() > 1 && word.starts_with('-')) named.push_back(word);
    }
  }
  for (const std::string& name : named) EXPECT_NE(command.Find(name), nullptr) << name;
}

TEST(DeclarationsTest, EveryCommandIsWholeAndNamesOnlyItsOwnFlags) {
  Parsed parsed;
  Command program(About{});
  DeclareProgram(program, parsed);
  ASSERT_FALSE(program.commands.empty());
  ExpectWhole(program);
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
  const pipeline::ExplainNode tree = pipeline::BuildTree(program->checked().ast, trace);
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

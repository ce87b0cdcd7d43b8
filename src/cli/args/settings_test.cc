// portcullis.yaml, read with the keys that the flags declare.

#include "cli/args/settings.h"

#include <gtest/gtest.h>
#include <filesystem>
#include <fstream>
#include <memory>
#include <span>
#include <string>

#include "base/arena.h"
#include "cli/declarations/declarations.h"
#include "input/files.h"
#include "json/json.h"
#include "project/config/config.h"

namespace portcullis::cli {
namespace {

namespace fs = std::filesystem;
using project::ConfigKey;
using project::ConfigType;

std::span<const ConfigKey> ConfigKeys() {
  static const auto settings = [] {
    Parsed parsed;
    Command program(About{});
    DeclareProgram(program, parsed);
    return std::make_unique<const Settings>(program);
  }();
  return settings->keys();
}

// The settings as one would type them, or the problems.
std::string Words(const std::string& text, const std::string& folder = "") {
  std::string name = (fs::temp_directory_path() / "portcullis-config-XXXXXX").string();
  const fs::path root = ::mkdtemp(name.data());
  fs::create_directories(root / folder);
  const fs::path path = root / folder / "portcullis.yaml";
  std::ofstream(path) << text;
  const project::Config config = project::ReadConfig(ConfigKeys(), path.string());
  fs::remove_all(root);
  std::string out;
  for (const input::Diagnostic& problem : config.problems) {
    out += std::to_string(problem.error.span.line) + ":" +
           std::to_string(problem.error.span.column) + " " + problem.error.message + "|" +
           problem.error.hint + "\n";
  }
  for (const project::Setting& setting : config.settings) {
    out += setting.key->option;
    for (std::string value : setting.values) {
      const std::size_t at = value.find(root.string());
      if (at != std::string::npos) value.replace(at, root.string().size(), "R");
      out += " " + value;
    }
    out += "\n";
  }
  return out;
}

TEST(ConfigTest, EveryKeyIsAnOption) {
  EXPECT_EQ(Words("policies: [policies, ../shared/a.yaml]\nresources: ['deploy/*.yaml']\n"
                  "exclude: [tmp, /a/b]\ngitignore: false\nstrict: false\nallowIgnores: true\n"
                  "defaulting: false\nvalues: {request.operation: UPDATE}\noutput: [json]\n"
                  "warnExitCode: 4\n",
                  "sub"),
            " R/sub/policies R/shared/a.yaml\n--resource R/sub/deploy/*.yaml\n"
            "--set request.operation=UPDATE\n--defaulting=off\n--exclude tmp /a/b\n"
            "--no-gitignore\n--output json\n--warn-exit-code 4\n--allow-ignores\n");
  EXPECT_EQ(Words(""), "");
  EXPECT_EQ(Words("policies: [null]\nstrict: null\n"), "");
}

TEST(ConfigTest, MistakesHavePlaces) {
  EXPECT_EQ(Words("policies: [a]\nresorces: [b]\n"),
            "2:1 unknown key \"resorces\"|did you mean \"resources\"?\n");
  EXPECT_EQ(Words("resources: deploy\n"), "1:1 Invalid value: must be of type array|\n");
  EXPECT_EQ(
      Words("operation: CREAT\n"),
      "1:1 Unsupported value: \"CREAT\": supported values: \"CREATE\", \"UPDATE\", \"DELETE\", "
      "\"CONNECT\"|did you mean \"CREATE\"?\n");
  EXPECT_EQ(Words("- a\n"), "1:1 Invalid value: must be of type object|\n");
  EXPECT_EQ(Words("strict: true\n---\nstrict: true\n").substr(0, 49),
            "3:1 the configuration must be a single document|\n");
}

// The schema for editors says the same as the declarations.
TEST(ConfigTest, SchemaIsThatOfTheReader) {
  const auto text = input::ReadWhole({.path = "docs/portcullis-config.schema.json"});
  ASSERT_TRUE(text.ok()) << text.error().message;
  base::Arena arena;
  const auto schema = json::Parse(*text, arena);
  ASSERT_TRUE(schema.ok()) << schema.error().message;
  const doc::Value* properties = schema->Find("properties");
  ASSERT_NE(properties, nullptr);
  EXPECT_EQ(properties->size(), ConfigKeys().size());
  const auto page = input::ReadWhole({.path = "docs/configuration.md"});
  ASSERT_TRUE(page.ok());
  for (const ConfigKey& key : ConfigKeys()) {
    const doc::Value* property = properties->Find(key.name);
    ASSERT_NE(property, nullptr) << key.name;
    EXPECT_EQ(property->StringAt("description"), key.description);
    const std::string row = "| `" + std::string(key.name) + "` | ";
    EXPECT_NE(page->find(row + (key.option.empty() ? "" : "`" + std::string(key.option) + "` | ")),
              std::string::npos)
        << key.name;
    std::string_view type = "string";
    switch (key.type) {
      case ConfigType::kText:
      case ConfigType::kPath:
        break;
      case ConfigType::kPaths:
      case ConfigType::kTexts:
      case ConfigType::kOutputs:
        type = "array";
        break;
      case ConfigType::kOn:
      case ConfigType::kOff:
        type = "boolean";
        break;
      case ConfigType::kNumber:
        type = "integer";
        break;
      case ConfigType::kMap:
      case ConfigType::kEnvironments:
        type = "object";
        break;
    }
    EXPECT_EQ(property->StringAt("type"), type) << key.name;
    const doc::Value* values = property->Find("enum");
    EXPECT_EQ(values == nullptr ? 0 : values->size(), key.values.size()) << key.name;
  }
}

}  // namespace
}  // namespace portcullis::cli

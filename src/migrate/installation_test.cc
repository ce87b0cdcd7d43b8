#include "migrate/installation.h"

#include <gtest/gtest.h>

#include "yaml/yaml.h"

namespace portcullis::migrate {
namespace {

TEST(EngineProgram, FlagsWinOverVariablesAndDefaults) {
  base::Arena arena;
  const Program program(yaml::Parse(R"({containers: [{name: kyverno,
      args: [--a=1, --a=2, --enabled, --disabled=false],
      env: [{name: KYVERNO_NAMESPACE, value: sec}, {name: FLAG_SET, value: "true"}]}]})",
                                    arena)
                            .value());
  EXPECT_TRUE(program.is_kyverno());
  EXPECT_EQ(program.FlagValues("a"), (std::vector<std::string>{"1", "2"}));
  EXPECT_EQ(program.Flag("a"), "2");
  EXPECT_EQ(program.Flag("b", "usual"), "usual");
  EXPECT_TRUE(program.Switch("enabled", false));
  EXPECT_TRUE(program.Switch("other", false, "FLAG_SET"));
  EXPECT_FALSE(program.Switch("disabled", true, "FLAG_SET"));
}

TEST(MigrationReading, CommaItemsAreTrimmedAndNeverEmpty) {
  EXPECT_EQ(CommaItems(" a, ,b c,"), (std::vector<std::string>{"a", "b c"}));
  EXPECT_TRUE(CommaItems("").empty());
}

}  // namespace
}  // namespace portcullis::migrate

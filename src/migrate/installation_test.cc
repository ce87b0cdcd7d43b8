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

TEST(EngineProgram, AFlagIsFoundInKyvernosSpellingToo) {
  base::Arena arena;
  const Program program(yaml::Parse(R"({containers: [{name: portcullis,
      args: [--exception-namespace=a, --exceptionNamespace=b]}]})",
                                    arena)
                            .value());
  EXPECT_EQ(program.FlagValues("exception-namespace"), (std::vector<std::string>{"a", "b"}));
}

TEST(KyvernoVersion, ComesFromTheTagOrElseTheLabel) {
  struct Case {
    const char* image;
    const char* label;
    bool runs_classic;
    bool protects_labels;
  };
  for (const Case& one :
       {Case{"kyverno:v1.19.1", "3.10.0", true, false},
        Case{"kyverno:v1.19.2@sha256:a", "", true, true}, Case{"kyverno:1.19", "", true, true},
        Case{"kyverno:v1.20.0-rc.1", "3.9.0", false, true},
        Case{"mirror:5000/kyverno@sha256:a", "3.8.1_abc", true, false},
        Case{"kyverno:latest", "3.10.0", false, true},
        Case{"kyverno:2026.1", "v1.19.0", true, false},
        Case{"kyverno:v1.", "latest", false, true}}) {
    base::Arena arena;
    const std::string_view text = arena.Join(
        {"{metadata: {labels: {app.kubernetes.io/version: '", one.label,
         "'}}, spec: {template: {spec: {containers: [{env: [{name: KYVERNO_NAMESPACE}], image: '",
         one.image, "'}]}}}}"});
    Kyverno kyverno;
    kyverno.deployments[0] = Deployment{yaml::Parse(text, arena).value()};
    EXPECT_EQ(kyverno.IsOlderThan({20, 0}), one.runs_classic) << one.image;
    EXPECT_EQ(kyverno.ProtectsGenerationLabels(), one.protects_labels) << one.image;
  }
}

TEST(MigrationReading, CommaItemsAreTrimmedAndNeverEmpty) {
  EXPECT_EQ(CommaItems(" a, ,b c,"), (std::vector<std::string>{"a", "b c"}));
  EXPECT_TRUE(CommaItems("").empty());
}

}  // namespace
}  // namespace portcullis::migrate

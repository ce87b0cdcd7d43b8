// A short, seeded run of the generator that fuzz/typed_fuzz.cc uses: see README.md.

#include <gtest/gtest.h>
#include <cstdlib>
#include <map>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "declarations.h"
#include "typed_expressions.h"

namespace portcullis::extremes {
namespace {

TEST(TypedExpressions, EveryEnvironmentEvaluatesThem) {
  const char* given = std::getenv("PORTCULLIS_TYPED_RUNS");
  const std::size_t runs = given != nullptr ? std::stoul(given) : 6000;
  std::mt19937 random;  // NOLINT(cert-msc32-c,cert-msc51-cpp): every run makes the same expressions
  std::map<TypedRun::Outcome, std::size_t> outcomes;
  std::set<std::string> languages;       // in which some expression had a value
  std::set<std::string_view> functions;  // that such an expression called
  for (std::size_t i = 0; i < runs; ++i) {
    std::vector<std::uint8_t> choices(200);
    for (std::uint8_t& choice : choices) choice = static_cast<std::uint8_t>(random());
    const TypedRun run = RunTyped(choices);
    EXPECT_NE(run.outcome, TypedRun::Outcome::kSilentFailure)
        << run.language << ": " << run.expression;
    ++outcomes[run.outcome];
    if (run.outcome != TypedRun::Outcome::kValue) continue;
    languages.insert(run.language);
    functions.insert(run.functions.begin(), run.functions.end());
  }
  RecordProperty("values", static_cast<int>(outcomes[TypedRun::Outcome::kValue]));
  RecordProperty("not_compiled", static_cast<int>(outcomes[TypedRun::Outcome::kNotCompiled]));
  RecordProperty("functions", static_cast<int>(functions.size()));
  // A generator whose expressions stop at the checker, or at their first call, would test nothing.
  // Every new declaration changes which expressions are drawn, so the bounds are wide.
  EXPECT_LT(outcomes[TypedRun::Outcome::kNotCompiled], runs / 4);
  EXPECT_GT(outcomes[TypedRun::Outcome::kValue], runs / 3);
  EXPECT_GT(functions.size(), 100U);
  EXPECT_TRUE(languages.contains(std::string(kJmespathLanguage)));
  for (const std::string& name : EnvironmentNames())
    EXPECT_TRUE(languages.contains(name) || name.starts_with("k8s-new-")) << name;
}

}  // namespace
}  // namespace portcullis::extremes

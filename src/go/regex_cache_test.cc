#include "go/regex_cache.h"

#include <gtest/gtest.h>

#include <random>
#include <string>
#include <vector>

namespace portcullis::go {
namespace {

std::vector<std::string> AllMatches(const Regex& regex, std::string_view text) {
  std::vector<std::string> out;
  regex.ForEachMatch(text, -1, [&](std::string_view before, const std::vector<Group>& groups) {
    out.push_back(std::to_string(before.size()));
    for (const Group& group : groups) out.emplace_back(group.value_or("none"));
    return true;
  });
  return out;
}

TEST(RegexCacheTest, TheSizeOfTheCacheChangesNoResult) {
  std::mt19937 random(1);
  for (const char* pattern : {"a[ab]{12}c", "(c[ab]{9}a)|(b+)c$", R"(\pL{3}c(a?))", "^[abc]*$"}) {
    const auto roomy = Regex::Compile(pattern).value();
    const SmallRegex small = CompileWithSmallCache(pattern, kMostRegexMemory, {});
    ASSERT_TRUE(small.regex.ok()) << pattern;
    EXPECT_EQ((*small.regex)->instructions(), roomy->instructions());
    EXPECT_LE(small.memory, 2048 + 128 * roomy->instructions());
    for (const std::size_t size : {0U, 30U, 3000U, 70'000U}) {
      std::string text;
      while (text.size() < size) text += random() % 50 == 0 ? 'c' : "ab"[random() % 2];
      EXPECT_EQ((*small.regex)->PartialMatch(text), roomy->PartialMatch(text)) << pattern;
      EXPECT_EQ((*small.regex)->FullMatch(text), roomy->FullMatch(text)) << pattern;
      EXPECT_EQ((*small.regex)->Find(text), roomy->Find(text)) << pattern;
      EXPECT_EQ(AllMatches(**small.regex, text), AllMatches(*roomy, text)) << pattern;
    }
  }
}

TEST(RegexCacheTest, ItRefusesWhatCompileRefuses) {
  EXPECT_EQ(CompileWithSmallCache(R"(\pL{20})", 100'000, {}).regex.error().code,
            base::ErrorCode::kResourceLimit);
  EXPECT_EQ(CompileWithSmallCache("a(b", 100'000, {}).regex.error().message,
            Regex::Compile("a(b").error().message);
}

}  // namespace
}  // namespace portcullis::go

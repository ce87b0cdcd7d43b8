#include "search/values.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "base/text.h"
#include "yaml/yaml.h"

namespace portcullis::search {
namespace {

class SearchValues : public testing::Test {
 protected:
  Random random{1};  // NOLINT(cert-msc32-c,cert-msc51-cpp): tests are repeatable
  base::Arena arena;
};

TEST_F(SearchValues, AWildcardHasAnInstance) {
  for (const std::string pattern : {"*:latest", "registry/*", "a?c", "?*"}) {
    EXPECT_TRUE(std::ranges::any_of(InstancesOf(pattern, random), [&](const std::string& text) {
      return !base::HasWildcard(text) && base::WildcardMatch(pattern, text);
    })) << pattern;
  }
}

TEST_F(SearchValues, NumbersLieOnBothSidesOfABound) {
  std::set<std::int64_t> numbers;
  for (const doc::Value& value : ValuesFor(nullptr, "replicas", {"<=5"}, random, arena)) {
    if (value.is_int()) numbers.insert(value.as_int());
  }
  EXPECT_TRUE(std::ranges::includes(numbers, std::set<std::int64_t>{4, 5, 6}));
}

TEST_F(SearchValues, NullIsFoundAtAnyDepth) {
  EXPECT_TRUE(HasNull(yaml::Parse("{a: [{b: null}]}", arena).value()));
  EXPECT_FALSE(HasNull(yaml::Parse("{a: [{b: 'null'}], c: {}}", arena).value()));
}

}  // namespace
}  // namespace portcullis::search

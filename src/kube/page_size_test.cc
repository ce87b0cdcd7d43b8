#include "kube/page_size.h"

#include <gtest/gtest.h>

#include <numeric>
#include <random>
#include <vector>

namespace portcullis::kube {
namespace {

constexpr std::size_t kListBudget = std::size_t{32} << 20;

// Simulates listing objects of these sizes. Returns the number of requests, or -1 if an object does
// not fit.
int ReadAll(const std::vector<std::size_t>& objects) {
  PageSize size(kListBudget);
  int requests = 0;
  for (auto next = objects.begin(); next != objects.end(); ++requests) {
    const int limit = size.Limit(100);
    const auto count = std::min<std::ptrdiff_t>(limit, objects.end() - next);
    const std::size_t bytes = std::accumulate(next, next + count, std::size_t{0});
    if (bytes > size.MaxBytes(limit)) {
      if (!size.Shrink(limit)) return -1;
      continue;
    }
    EXPECT_TRUE(count == 1 || bytes <= kListBudget / 16);
    size.Learn(static_cast<std::size_t>(count), bytes);
    next += count;
  }
  return requests;
}

TEST(PageSize, SmallObjectsComeInFullPages) {
  EXPECT_EQ(ReadAll(std::vector<std::size_t>(1000, 8000)), 10);
}

TEST(PageSize, PagesGrowAgainAfterLargeObjects) {
  std::vector<std::size_t> objects(10, 1'400'000);
  objects.resize(1010, 2000);
  EXPECT_LT(ReadAll(objects), 35);
}

TEST(PageSize, AnyMixtureIsReadInBoundedPages) {
  for (unsigned seed = 0; seed < 50; ++seed) {
    std::mt19937 random(seed);
    std::vector<std::size_t> objects;
    while (objects.size() < 2000)
      objects.resize(objects.size() + random() % (1 + seed * 4) + 1, 100U << (random() % 16));
    const int requests = ReadAll(objects);
    EXPECT_GT(requests, 0) << seed;
    EXPECT_LT(requests, 2 * static_cast<int>(objects.size())) << seed;
  }
}

TEST(PageSize, AnObjectBeyondTheBudgetIsAnError) { EXPECT_EQ(ReadAll({1, kListBudget + 1}), -1); }

}  // namespace
}  // namespace portcullis::kube

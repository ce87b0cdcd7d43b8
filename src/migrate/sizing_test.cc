#include "migrate/sizing.h"

#include <gtest/gtest.h>

namespace portcullis::migrate {
namespace {

TEST(MemoryLimit, IsTheDefaultUpToKubernetesThresholds) {
  EXPECT_EQ(MemoryLimitInMiB({}), 512U);
  EXPECT_EQ(MemoryLimitInMiB({.namespaces = 10'000,
                              .rbac_objects = 40'000,
                              .policies = 100,
                              .reported_objects = 210'000}),
            512U);
}

TEST(MemoryLimit, GrowsWithEachCount) {
  EXPECT_EQ(MemoryLimitInMiB({.namespaces = 150'000}), 768U);
  EXPECT_EQ(MemoryLimitInMiB({.rbac_objects = 400'000}), 768U);
  EXPECT_EQ(MemoryLimitInMiB({.policies = 10'000}), 1280U);
  EXPECT_EQ(MemoryLimitInMiB({.reported_objects = 1'000'000}), 1536U);
  EXPECT_EQ(MemoryLimitInMiB({.generated_objects = 100'000}), 1024U);
  EXPECT_EQ(MemoryLimitInMiB({.watched_objects = 1'000'000}), 1536U);
  EXPECT_EQ(MemoryLimitInMiB({.crds = 10'000}), 768U);
}

}  // namespace
}  // namespace portcullis::migrate

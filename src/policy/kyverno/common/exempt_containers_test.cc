#include "policy/kyverno/common/exempt_containers.h"

#include <gtest/gtest.h>

#include "yaml/yaml.h"

namespace portcullis::policy::kyverno {
namespace {

TEST(IsUnchanged, SeesAddedAndRemovedFieldsAlike) {
  base::Arena arena;
  const auto expect = [&arena](const char* one, const char* other, bool is_unchanged) {
    const doc::Value a = yaml::Parse(one, arena).value();
    const doc::Value b = yaml::Parse(other, arena).value();
    EXPECT_EQ(IsUnchanged(a, b), is_unchanged) << other << " to " << one;
    EXPECT_EQ(IsUnchanged(b, a), is_unchanged) << one << " to " << other;
  };
  expect("{kind: A}", "{kind: A, data: {a: b}}", false);
  expect("{kind: A}", "{kind: A, metadata: {labels: {a: b}}}", false);
  expect("{kind: A}", "{kind: A, metadata: {finalizers: [a]}, status: {}}", true);
}

}  // namespace
}  // namespace portcullis::policy::kyverno

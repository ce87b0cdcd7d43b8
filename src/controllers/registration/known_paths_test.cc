#include "controllers/registration/known_paths.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "controllers/registration/keyed_paths.h"
#include "kube/path_key.h"
#include "webhooks/endpoint.h"

namespace portcullis::controllers {
namespace {

constexpr std::int64_t kNoon = 1'800'000'000;
constexpr std::string_view kRouted = "/admit/mutate/fail/route.abc.any.once/kinds.a.b/name";

TEST(KeyedPaths, AKeyChangesNothingThatThePathSays) {
  for (const std::string_view plain :
       {kRouted, std::string_view("/admit/mutate/fail/route.0.again-any.full"),
        std::string_view("/protect-generation-labels/abc"), std::string_view("/verifyttl")}) {
    const std::string path = KeyedPath(plain, "secret");
    EXPECT_EQ(kube::SplitPathKey(path).plain, plain);
    EXPECT_EQ(kube::WithoutPathKeys(path + " and " + path),
              std::string(plain).append(" and ").append(plain));
    const auto keyed = webhooks::Endpoint::Parse(path);
    const auto keyless = webhooks::Endpoint::Parse(plain);
    ASSERT_TRUE(keyed && keyless) << path;
    EXPECT_EQ(keyed->revision(), keyless->revision());
    EXPECT_EQ(keyed->names(), keyless->names());
  }
}

// A name that looks like a key must not lock the API server out.
TEST(KnownPaths, APolicyMayBeNamedLikeAKey) {
  const std::string path =
      KeyedPath(std::string(kRouted) + "/key" + std::string(32, 'a'), "secret");
  KnownPaths known;
  known.AddSecret("secret", kNoon);
  EXPECT_TRUE(known.Includes(path));
}

TEST(KnownPaths, ASecretLastsAsLongAsItsPathsAreStored) {
  const std::vector paths = {KeyedPath(kRouted, "secret")};
  KnownPaths leader;
  leader.AddSecret("secret", kNoon);
  const std::string expired = leader.Annotation();

  // All replicas were down for a day.
  const std::int64_t later = kNoon + 86'400;
  KnownPaths next;
  next.See(paths);
  next.Merge(expired, later);
  next.Age(later);
  EXPECT_FALSE(next.IsRecordedIn(expired));
  EXPECT_TRUE(next.IsRecordedIn(next.Annotation()));
  EXPECT_TRUE(next.NeedsSecret(600, later));
  next.Age(later + 600);
  EXPECT_TRUE(next.Includes(paths[0]));
  next.Age(later + KnownPaths::kLife + 1);
  EXPECT_FALSE(next.Includes(paths[0]));
}

TEST(KnownPaths, AClockThatIsSetBackKeepsNoKeyAlive) {
  KnownPaths known;
  known.AddSecret("secret", kNoon + 86'400);
  known.Merge("", kNoon);
  EXPECT_EQ(known.SecretAt(kNoon - 10), "secret");
  EXPECT_TRUE(known.NeedsSecret(600, kNoon + 600));
  known.Age(kNoon + KnownPaths::kLife + 1);
  EXPECT_FALSE(known.Includes(KeyedPath(kRouted, "secret")));
}

TEST(KnownPaths, ABrokenAnnotationOpensNothing) {
  for (const char* annotation : {"", "[", "[]", "7", R"({"secrets":[],"digests":"*"})",
                                 R"({"secrets":{"":{"until":1900000000},"a":7}})"}) {
    KnownPaths known;
    known.Merge(annotation, kNoon);
    known.Age(kNoon);
    EXPECT_EQ(known.Annotation(), R"({"secrets":{},"digests":{}})") << annotation;
    EXPECT_FALSE(known.Includes(KeyedPath(kRouted, "")));
    EXPECT_FALSE(known.Includes(kRouted));
  }
}

}  // namespace
}  // namespace portcullis::controllers

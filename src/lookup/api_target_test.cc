// Tests which API paths a policy may read, and that a namespaced policy (a "tenant") cannot leave
// its namespace.

#include "lookup/api_target.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "go/url.h"

namespace portcullis::lookup {
namespace {

std::string Target(std::string_view path, std::string_view tenant = {}) {
  const AllowedLookUp allowed[] = {{"", "pods", ""}, {"", "secrets", "shop"}};
  const auto target = PathTarget(path, tenant, allowed);
  return target.ok() ? *target : "denied";
}

TEST(ApiTarget, PassesSelectorsAndDiscovery) {
  EXPECT_EQ(Target("/api/v1/pods?labelSelector=a in (b,c),!d&limit=1"),
            "/api/v1/pods?labelSelector=a+in+%28b%2Cc%29%2C%21d&limit=1");
  for (const char* path : {"/version", "/apis", "/apis/apps/v1", "/api/v1/namespaces/a",
                           "/api/v1/namespaces/shop/secrets/a"})
    EXPECT_EQ(Target(path), path);
  for (const char* path :
       {"/metrics", "/apis/../metrics", "/api/v1/secrets", "/api/v1/pods?w%61tch=1",
        "/api/v1/pods?labelSelector=%zz", "/api/v1/namespaces/a/pods/b/exec"})
    EXPECT_EQ(Target(path), "denied") << path;
}

TEST(ApiTarget, RandomPathsStayInTheTenantsNamespace) {
  constexpr std::string_view kParts[] = {
      "/namespaces", "/shop",   "/bank", "/pods", "/secrets",
      "/..",         "/%2e%2e", "%2f",   "/",     "/proxy",
      "?a=",         "#",       " ",     "\r\n",  "/namespaces/shop/pods"};
  std::mt19937 random(1);
  int accepted = 0;
  for (int i = 0; i < 20000; ++i) {
    std::string path = "/api/v1/";
    for (auto parts = random() % 6; parts != 0; --parts)
      path += kParts[random() % std::size(kParts)];
    const std::string target = Target(path, "shop");
    if (target == "denied") continue;
    ++accepted;
    const std::string decoded = *go::PathUnescape(target.substr(0, target.find('?'))) + "/";
    ASSERT_TRUE(decoded.starts_with("/api/v1/namespaces/shop/")) << path;
    ASSERT_LE(std::ranges::count(decoded, '/'), 7) << path;
    ASSERT_EQ(decoded.find("/../"), std::string::npos) << path;
    ASSERT_EQ(target.find_first_of(" \r\n#"), std::string::npos) << path;
  }
  EXPECT_GT(accepted, 200);
}

}  // namespace

}  // namespace portcullis::lookup

#include "registry/protocol.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

namespace portcullis::registry {
namespace {

TEST(RegistryProtocol, ReadsTheBearerChallenge) {
  const std::pair<const char*, const char*> cases[] = {
      {R"(Bearer realm="https://a/token",service="a",scope="repository:b:pull,push")",
       "https://a/token|a|repository:b:pull,push"},
      {R"(bearer REALM = https://a/token , service=a)", "https://a/token|a|"},
      {R"(Basic realm="other", Bearer realm="r\"1")", "r\"1||"},
      {R"(Bearer realm="first", Basic realm="other")", "first||"},
      {R"(Bearer realm="cut off)", "cut off||"},
      {R"(Basic realm="other")", "basic"},
      {"=,=\"", "basic"},
      {"", "basic"}};
  for (const auto& [header, expected] : cases) {
    const Challenge found = ParseChallenge(header);
    EXPECT_EQ(found.is_bearer ? found.realm + "|" + found.service + "|" + found.scope : "basic",
              expected)
        << header;
  }
}

TEST(RegistryProtocol, FollowsOnlyTheNextLink) {
  EXPECT_EQ(NextLink(R"(</v2/next?n=1>; rel="prev", </v2/a?n=3>; rel="next")"), "/v2/a?n=3");
  EXPECT_EQ(NextLink(R"(</v2/next>; rel="prev")"), "");
  EXPECT_EQ(NextLink("</v2/a"), "");
  EXPECT_EQ(NextLink(R"(</a>; rel="prev"; title="next", </b>;REL = Next;x)"), "/b");
  EXPECT_EQ(NextLink(R"(</a>; rel="next-archive", </b>; next; rel="last next")"), "/b");
  EXPECT_EQ(NextLink(R"(</a>; title="</b>; rel=next"; rel=prev)"), "");
  EXPECT_EQ(NextLink(R"(</a>; title="a < b"; rel=next)"), "/a");
}

TEST(RegistryProtocol, AnImageNameCannotLeaveItsRepository) {
  const auto name = ParseImageName("Registry.example.com:5000/team/app:1");
  ASSERT_TRUE(name.ok());
  EXPECT_EQ(name->Name() + " " + name->reference(), "registry.example.com:5000/team/app 1");
  for (const char* image : {"a.example/team/../other", "a.example//app", "a.example/app:..",
                            "user@a.example/app", "a.example/app@sha256:abc"})
    EXPECT_FALSE(ParseImageName(image).ok()) << image;
}

TEST(RegistryProtocol, AFailureRepeatsNothingButAKnownCode) {
  EXPECT_EQ(DescribeFailure(404, R"({"errors": [{"code": "NAME_UNKNOWN", "message": "secret"}]})"),
            "NAME_UNKNOWN: name unknown");
  EXPECT_EQ(DescribeFailure(401, R"({"errors": [{"code": "secret"}]})"),
            "unexpected status code 401");
  EXPECT_EQ(DescribeFailure(502, "<html>"), "unexpected status code 502");
}

}  // namespace
}  // namespace portcullis::registry

#include "kube/discovery.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

#include "json/json.h"

namespace portcullis::kube {
namespace {

void AddText(ApiDiscovery& discovery, std::string_view text) {
  base::Arena arena;
  discovery.Add(*json::Parse(text, arena));
}

TEST(ApiDiscovery, EachResourceHasItsOwnPreferredVersion) {
  ApiDiscovery discovery;
  AddText(discovery, R"({"items":[{"metadata":{},"versions":[{"version":"v1","resources":[
    {"resource":"pods","responseKind":{"kind":"Pod"},"scope":"Namespaced","verbs":["get","list"],
     "subresources":[{"subresource":"log"},{"subresource":"status"}]}]}]}]})");
  AddText(discovery, R"({"items":[{"metadata":{"name":"a.example"},"versions":[
    {"version":"v2","resources":[{"resource":"pods","scope":"Cluster"}]},
    {"version":"v1","resources":[{"resource":"pods"},{"resource":"olds"}]}]}]})");
  std::vector<std::string> preferred;
  for (const DiscoveredResource& one : discovery.resources()) {
    if (one.is_preferred) preferred.push_back(one.Path());
  }
  EXPECT_EQ(preferred, (std::vector<std::string>{"/api/v1/pods", "/apis/a.example/v2/pods",
                                                 "/apis/a.example/v1/olds"}));
  ASSERT_EQ(discovery.resources().size(), 4U);
  const DiscoveredResource& pods = discovery.resources()[0];
  EXPECT_EQ(pods.kind, "Pod");
  EXPECT_TRUE(pods.namespaced);
  EXPECT_TRUE(pods.Allows("list"));
  EXPECT_FALSE(pods.Allows("watch"));
  EXPECT_EQ(pods.subresources, (std::vector<std::string>{"log", "status"}));
  EXPECT_FALSE(discovery.resources()[1].namespaced);
  EXPECT_EQ(discovery.Find("a.example", "pods"), &discovery.resources()[1]);
  EXPECT_EQ(discovery.Find("", "olds"), nullptr);
}

TEST(ApiDiscovery, AGroupThatIsDownKeepsWhatItStillLists) {
  ApiDiscovery discovery;
  AddText(discovery, R"({"items":[
    {"metadata":{"name":"down.example"},"versions":[{"version":"v2","freshness":"Stale"},
      {"version":"v1","freshness":"Stale","resources":[{"resource":"things"}]}]},
    {"metadata":{"name":"up.example"},"versions":[{"version":"v1","freshness":"Current"}]}]})");
  EXPECT_TRUE(discovery.stale_groups().contains("down.example"));
  EXPECT_FALSE(discovery.stale_groups().contains("up.example"));
  EXPECT_NE(discovery.Find("down.example", "things"), nullptr);
}

TEST(ApiDiscovery, OtherDocumentsAddNothing) {
  ApiDiscovery discovery;
  for (const std::string_view text : {"null", "[]", R"({"kind":"Status"})", R"({"items":1})",
                                      R"({"items":[1,{"versions":[1,{"resources":1}]}]})"})
    AddText(discovery, text);
  EXPECT_TRUE(discovery.resources().empty());
  EXPECT_TRUE(discovery.stale_groups().empty());
}

}  // namespace
}  // namespace portcullis::kube

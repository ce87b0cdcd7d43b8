#include "server/served_kinds.h"

#include <gtest/gtest.h>

#include <string>

#include "json/json.h"
#include "schema/schema.h"

namespace portcullis::server {
namespace {

TEST(ServedKinds, GiveTheScopeOfEveryKindThatIsNotBuiltIn) {
  base::Arena arena;
  const auto discovery = [&](const std::string& calico_version) {
    return kube::ApiDiscovery(*json::Parse(R"({"items":[
      {"metadata":{"name":"apps"},"versions":[{"version":"v1","resources":[
        {"resource":"deployments","responseKind":{"kind":"Deployment"},"scope":"Namespaced"}]}]},
      {"metadata":{"name":"projectcalico.org"},"versions":[)" +
                                               calico_version + "]}]}",
                                           arena));
  };
  const std::string current = R"({"version":"v3","freshness":"Current","resources":[
      {"resource":"ippools","responseKind":{"kind":"IPPool"},"scope":"Cluster"},
      {"resource":"networksets","responseKind":{"kind":"NetworkSet"},"scope":"Namespaced",
       "subresources":[{"subresource":"status"}]},
      {"resource":"proxy","scope":"Namespaced"}]})";
  const ServedKinds served = ServedKindsOf(discovery(current), {});
  ASSERT_EQ(served.size(), 2U);
  schema::TypeTable types;
  for (const auto& [name, definition] : served)
    EXPECT_TRUE(types.AddCrd(*json::Parse(definition->text, arena)).empty()) << name;
  EXPECT_FALSE(types.FindKind("projectcalico.org/v3", "IPPool")->namespaced);
  EXPECT_TRUE(types.FindKind("projectcalico.org/v3", "NetworkSet")->namespaced);

  // Unchanged kinds keep the same objects, so that nothing is reloaded. That also holds during an
  // outage of their API server.
  EXPECT_EQ(ServedKindsOf(discovery(current), served), served);
  EXPECT_EQ(ServedKindsOf(discovery(R"({"version":"v3","freshness":"Stale"})"), served), served);
  EXPECT_TRUE(
      ServedKindsOf(discovery(R"({"version":"v3","freshness":"Current"})"), served).empty());
}

}  // namespace
}  // namespace portcullis::server

#include "differences/table.h"

#include <gtest/gtest.h>

#include "differences/facts.h"
#include "differences/finder.h"

namespace portcullis::differences {
namespace {

TEST(DifferenceTable, TheBuiltInRowsCompile) {
  const base::Result<Table> table = Table::Parse(BuiltInFiles());
  ASSERT_TRUE(table.ok()) << table.error().path << ": " << table.error().message;
  const base::Result<Finder> finder = Finder::Compile(*table);
  EXPECT_TRUE(finder.ok()) << finder.error().path << ": " << finder.error().message;
}

TEST(DifferenceTable, MessagesHaveNoMarkdown) {
  const std::vector<TableFile> files = {{"a.yaml",
                                         "- {id: a, about: b, what: '`c[0]` is [kept](d.md#e)', "
                                         "advice: Look, reason: f, directions: [other-object]}"}};
  const Table table = Table::Parse(files).value();
  EXPECT_EQ(table.At("a").message, "c[0] is kept. Look");
  EXPECT_FALSE(Table::Parse(std::vector{files[0], files[0]}).ok());
}

TEST(DifferenceFacts, ResourcesOfKinds) {
  const std::pair<const char*, const char*> cases[] = {{"Pod", "pods"},
                                                       {"apps/v1/Deployment", "deployments"},
                                                       {"v1/Pod/status", "pods/status"},
                                                       {"Ingress", "ingresses"},
                                                       {"NetworkPolicy", "networkpolicies"},
                                                       {"Gateway", "gateways"},
                                                       {"*", "*"},
                                                       {"apps/v1/*", "*"},
                                                       {"pods/*", "pods/*"},
                                                       {"apps/*/*", "*"},
                                                       {"*Set", "*sets"},
                                                       {"", ""},
                                                       {"Endpoints", "endpoints"},
                                                       {"*/scale", "*/scale"}};
  for (const auto& [kind, resource] : cases) EXPECT_EQ(ResourceOfKind(kind), resource);
}

}  // namespace
}  // namespace portcullis::differences

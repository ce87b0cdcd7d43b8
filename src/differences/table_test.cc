#include "differences/table.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "differences/facts.h"
#include "differences/finder.h"
#include "json/json.h"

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

TEST(DifferenceTable, EmptySourcesAnnounceNothing) {
  const Table table = Table::Parse(BuiltInFiles()).value();
  const Finder finder = Finder::Compile(table).value();
  const auto rows = [&](const std::string& source) {
    base::Arena arena;
    const std::string text = R"([
        {"apiVersion":"kyverno.io/v2","kind":"PolicyException","metadata":{"name":"e"},
         "spec":{"exceptions":[{"policyName":"p","ruleNames":["r"]}]}},
        {"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"p"},
         "spec":{"rules":[{"name":"r","match":{"resources":{"kinds":["Namespace"]}},
         "generate":{"synchronize":true,"kind":"Secret","name":"n",)" +
                             source + "}}]}}]";
    const doc::Value documents = json::Parse(text, arena).value();
    const std::vector<Match> matches = finder.Find(documents.as_list(), arena).value();
    std::set<std::string> out;
    for (const Match& match : matches) out.insert(match.row->id);
    return out;
  };
  EXPECT_EQ(rows(R"("data":{},"clone":{},"cloneList":{})"), rows(R"("data":{})"));
  const std::set<std::string> of_clone = rows(R"("clone":{"name":"s"},"cloneList":{})");
  EXPECT_TRUE(of_clone.contains("late-sources"));
  EXPECT_TRUE(of_clone.contains("clones-outlive-rules"));
}

TEST(DifferenceTable, AKindWithOneVersionHasNoDifferentVersions) {
  base::Arena arena;
  std::vector<doc::Value> documents;
  for (const std::string version : {"v1", "*"}) {
    const std::string text =
        R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"p)" +
        std::to_string(documents.size()) +
        R"("},"spec":{"rules":[{"name":"r","validate":{"deny":{}},
        "match":{"resources":{"kinds":["example.com/)" +
        version + R"(/Widget"]}}}]}})";
    documents.push_back(json::Parse(arena.CopyString(text), arena).value());
  }
  const Finder finder = Finder::Compile(Table::BuiltIn()).value();
  const auto warns = [&](const SingleVersionKinds& single) {
    return std::ranges::any_of(
        finder.Find(documents, arena, single).value(),
        [](const Match& match) { return match.row->id == "versions-in-one-webhook"; });
  };
  EXPECT_TRUE(warns({"example.org/Widget"}));
  EXPECT_FALSE(warns({"example.com/Widget"}));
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

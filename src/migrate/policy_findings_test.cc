#include "migrate/policy_findings.h"

#include <gtest/gtest.h>

#include "yaml/yaml.h"

namespace portcullis::migrate {
namespace {

class PolicyFindings : public testing::Test {
 protected:
  Value ConfigMapWith(const std::string& data) {
    const std::string text =
        "{kind: ConfigMap, metadata: {name: a, namespace: b}, data: " + data + "}";
    return yaml::Parse(arena_.CopyString(text), arena_).value();
  }
  bool NamesKyverno(const std::string& data) {
    Findings findings;
    FindNamedAccounts(ConfigMapWith(data),
                      {"sec", {"pol-background"}, {"pol:background"}, "portcullis"}, findings);
    return findings.Count(Level::kAttention) != 0;
  }

 private:
  base::Arena arena_;
};

TEST_F(PolicyFindings, TheConfigMapNamesAnAccountOnlyAmongRequesters) {
  EXPECT_TRUE(NamesKyverno("{excludeUsernames: 'a, system:serviceaccount:sec:*'}"));
  EXPECT_TRUE(NamesKyverno("{excludeGroups: '!system:serviceaccounts:sec'}"));
  EXPECT_TRUE(NamesKyverno("{excludeClusterRoles: 'pol:background'}"));
  EXPECT_TRUE(NamesKyverno(
      R"yaml({matchConditions: '[{"expression": "!request.userInfo.username.endsWith(\":pol-background\")"}]'})yaml"));
  EXPECT_FALSE(NamesKyverno(
      "{excludeGroups: 'system:nodes, system:serviceaccounts:second, system:serviceaccounts:*'}"));
  EXPECT_FALSE(NamesKyverno(
      "{excludeGroups: 'system:serviceaccounts:sec, system:serviceaccounts:portcullis'}"));
  EXPECT_FALSE(NamesKyverno("{resourceFilters: '[ServiceAccount,sec,pol-background]'}"));
}

TEST_F(PolicyFindings, OnlyAVariableIsATemplate) {
  Findings findings;
  FindTemplates(ConfigMapWith("{a: '{{ not closed'}"), {{"ClusterPolicy", "p"}}, findings);
  FindTemplates({}, {{"ClusterPolicy", "p"}}, findings);
  EXPECT_TRUE(findings.all().empty());
  FindTemplates(ConfigMapWith("{a: '{{request.name}}'}"), {{"ClusterPolicy", "p"}}, findings);
  ASSERT_EQ(findings.all().size(), 1U);
  EXPECT_EQ(findings.all().begin()->first.code, "difference");
  EXPECT_EQ(findings.all().begin()->second.first, std::vector<std::string>{"ConfigMap b/a"});
}

TEST_F(PolicyFindings, TheRowsThatCodeNamesExist) {
  Findings findings;
  for (const char* id :
       {"native-not-generated", "native-not-in-kyverno", "templates-in-config-maps"})
    AddDifference(id, "ClusterPolicy p", {}, findings);
  EXPECT_EQ(findings.Count(Level::kAttention), 3U);
}

TEST(MigrationFindings, EqualOnesShareTheirObjects) {
  Findings findings;
  for (int i = 0; i < 12; ++i) findings.Attention("a", "b", "c", std::to_string(i));
  findings.Attention("a", "b", "c", "0");
  ASSERT_EQ(findings.all().size(), 1U);
  EXPECT_EQ(findings.all().begin()->second.count, 12U);
  EXPECT_EQ(findings.all().begin()->second.first.size(), Findings::kShownObjects);
}

}  // namespace
}  // namespace portcullis::migrate

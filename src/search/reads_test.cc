#include "search/reads.h"

#include <gtest/gtest.h>

#include "yaml/yaml.h"

namespace portcullis::search {
namespace {

class SearchReads : public testing::Test {
 protected:
  void AddRule(const std::string& rule, std::size_t side = 0) {
    const std::string text =
        "{apiVersion: kyverno.io/v1, kind: ClusterPolicy, spec: {rules: [" + rule + "]}}";
    reads.Add(yaml::Parse(arena_.CopyString(text), arena_).value(), side);
  }
  // Returns the node at this path, or null if no policy reads it.
  const Read* At(std::initializer_list<const char*> names) const {
    const Read* at = &reads.root();
    for (const char* name : names) {
      const auto member = at->members.find(name);
      if (member == at->members.end()) return nullptr;
      at = &member->second;
    }
    return at;
  }

  Reads reads;

 private:
  base::Arena arena_;
};

TEST_F(SearchReads, OneFieldHasTheConstantsOfAllItsNames) {
  AddRule(
      "{match: {resources: {namespaces: [a]}}, preconditions: [{key: '{{request.namespace}}', "
      "operator: Equals, value: b},"
      " {key: '{{request.oldObject.metadata.namespace}}', operator: Equals, value: c}]}");
  ASSERT_NE(At({"object", "metadata", "namespace"}), nullptr);
  EXPECT_EQ(At({"object", "metadata", "namespace"})->constants,
            (std::set<std::string>{"a", "b", "c"}));
}

TEST_F(SearchReads, WrittenFieldsAreVariedButThoseOfMessagesAreNot) {
  AddRule("{validate: {message: '{{request.object.spec.nodeName}}'}}");
  AddRule("{mutate: {patchStrategicMerge: {spec: {containers: [{name: app, tty: true}]}}}}");
  EXPECT_EQ(At({"object", "spec", "nodeName"}), nullptr);
  ASSERT_NE(At({"object", "spec", "containers", "tty"}), nullptr);
  EXPECT_TRUE(At({"object", "spec", "containers"})->is_list);
  EXPECT_TRUE(At({"object", "spec", "containers", "name"})->constants.contains("app"));
}

TEST_F(SearchReads, FingerprintsDifferOnlyWhereThePolicyChanged) {
  AddRule("{validate: {pattern: {spec: {a: 1, b: 1}}}}", 0);
  AddRule("{validate: {pattern: {spec: {a: 1, b: 2}}}}", 1);
  const auto differs = [&](const char* name) {
    const Read* read = At({"object", "spec", name});
    return read != nullptr && read->fingerprints[0] != read->fingerprints[1];
  };
  EXPECT_FALSE(differs("a"));
  EXPECT_TRUE(differs("b"));
}

TEST_F(SearchReads, OnlyACallReadsTheClock) {
  AddRule("{name: time_now, validate: {pattern: {spec: {a: 1h}}}}");
  reads.AddTimes(0);
  EXPECT_EQ(At({"object", "spec", "a"})->constants.size(), 1U);
  AddRule("{validate: {pattern: {spec: {b: '{{ time_now() }}'}}}}");
  reads.AddTimes(0);
  EXPECT_TRUE(At({"object", "spec", "a"})->constants.contains("1969-12-31T23:00:00Z"));
}

TEST_F(SearchReads, PodSecurityReadsTheFieldsOfTheStandards) {
  AddRule("{validate: {podSecurity: {level: baseline}}}");
  EXPECT_NE(At({"object", "spec", "hostPID"}), nullptr);
}

}  // namespace
}  // namespace portcullis::search

#include "policy/kyverno/status/status.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <random>
#include <string>

#include "base/text.h"
#include "doc/edit.h"
#include "json/json.h"

namespace portcullis::policy::kyverno {
namespace {

class PolicyStatusTest : public testing::Test {
 protected:
  doc::Value Parse(const std::string& text) { return *json::Parse(text, arena_); }

  doc::Value Classic() {
    return Parse(R"({"apiVersion": "kyverno.io/v1", "kind": "ClusterPolicy",
      "metadata": {"name": "p", "generation": 4}, "spec": {"rules": [{"name": "r", "mutate": {},
      "match": {"any": [{"resources": {"kinds": ["Pod"]}}]},
      "validate": {"pattern": {"spec": {"hostPID": false}}}}]}})");
  }

  doc::Value Cel(const std::string& kind, const std::string& evaluation = "{}") {
    return Parse(R"({"apiVersion": "policies.kyverno.io/v1", "metadata": {"name": "p"},
      "spec": {"matchConstraints": {"resourceRules": [{"apiGroups": [""], "apiVersions": ["v1"],
      "operations": ["CREATE"], "resources": ["pods"]}]}, "evaluation": )" +
                 evaluation + R"(}, "kind": ")" + kind + "\"}");
  }

  doc::Value StatusOf(const doc::Value& policy, const StatusFacts& facts = {}) {
    return Parse(WantedStatus(policy, facts));
  }

  static std::string At(const doc::Value& value, std::initializer_list<std::string_view> path) {
    const doc::Value* found = doc::LookupKeys(value, path);
    return found == nullptr ? "absent" : json::ToString(*found);
  }

  static std::span<const doc::Value> Conditions(const doc::Value& status) {
    const doc::Value* nested = status.Find("conditionStatus");
    return doc::Items(nested == nullptr ? status : *nested, "conditions");
  }

  base::Arena arena_;
};

TEST_F(PolicyStatusTest, ClassicPolicyCountsOnlyTheAuthorsRules) {
  const doc::Value status = StatusOf(Classic());
  EXPECT_EQ(At(status, {"conditions"}),
            R"([{"type":"Ready","status":"True","reason":"Succeeded","message":"Ready",)"
            R"("lastTransitionTime":"1970-01-01T00:00:00Z","observedGeneration":4}])");
  EXPECT_EQ(At(status, {"rulecount"}),
            R"({"validate":1,"mutate":0,"generate":0,"verifyimages":0})");
  EXPECT_EQ(doc::Items(*status.Find("autogen"), "rules").size(), 2U);
}

TEST_F(PolicyStatusTest, EachKindHasOnlyTheFieldsOfItsCrd) {
  EXPECT_EQ(At(StatusOf(Cel("MutatingPolicy")), {"generated"}), "false");
  EXPECT_EQ(At(StatusOf(Cel("ImageValidatingPolicy")), {"generated"}), "absent");
  EXPECT_EQ(At(StatusOf(Cel("GeneratingPolicy")), {"autogen"}), "absent");
  EXPECT_EQ(At(StatusOf(Cel("ValidatingPolicy")), {"autogen", "configs", "cronjobs", "targets"}),
            R"([{"version":"v1","resource":"cronjobs","kind":"CronJob","group":"batch"}])");
  for (const char* kind : {"DeletingPolicy", "PolicyException", "ClusterPolicy"}) {
    EXPECT_EQ(WantedStatus(Cel(kind), {}), "") << kind;
  }
}

TEST_F(PolicyStatusTest, UnmetRequirementsStayWhileAReviewHasNoAnswer) {
  for (const doc::Value& policy : {Classic(), Cel("GeneratingPolicy")}) {
    const doc::Value status = StatusOf(policy, {.unmet = "a lookup", .may_lack_more = true});
    EXPECT_EQ(Conditions(status).back().StringAt("message"), "a lookup");
    const doc::Value stored = doc::WithEntry(arena_, policy, "status", status);
    for (const char* unmet : {"", "less"})
      EXPECT_TRUE(
          doc::DataEqual(StatusOf(stored, {.unmet = unmet, .may_lack_more = true}), status));
    EXPECT_EQ(Conditions(StatusOf(stored)).size(), Conditions(status).size() - 1);
  }
}

TEST_F(PolicyStatusTest, ScansNeedNoPermissionOnSubresources) {
  const doc::Value policy = *json::Parse(R"({"apiVersion": "policies.kyverno.io/v1",
      "kind": "ValidatingPolicy", "spec": {"matchConstraints": {"resourceRules": [
        {"apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods", "pods/exec"]}]}}})",
                                         arena_);
  EXPECT_EQ(ReportedResources(policy), (std::vector<ReportedResource>{{"", "v1", "pods"}}));
}

TEST_F(PolicyStatusTest, MissingPermissionsMatterOnlyForBackgroundScans) {
  const ReportedResource pods{"", "v1", "pods"};
  const StatusFacts facts{.missing = {{"watch", pods}, {"get", pods}}};
  const doc::Value scanned = Cel("ValidatingPolicy", R"({"admission": {"enabled": false}})");
  EXPECT_EQ(ReportedResources(scanned), std::vector{pods});
  const doc::Value status = StatusOf(scanned, facts);
  ASSERT_EQ(Conditions(status).size(), 1U);
  EXPECT_EQ(Conditions(status)[0].StringAt("message"),
            "Policy is not ready for reporting, missing permissions: get /v1, Resource=pods: ; "
            "watch /v1, Resource=pods: .");
  EXPECT_EQ(At(status, {"conditionStatus", "ready"}), "false");

  const doc::Value unscanned = Cel("ValidatingPolicy", R"({"background": {"enabled": false}})");
  EXPECT_TRUE(ReportedResources(unscanned).empty());
  EXPECT_EQ(At(StatusOf(unscanned, facts), {"conditionStatus", "ready"}), "true");
}

TEST_F(PolicyStatusTest, LongErrorIsCutBetweenCharacters) {
  StatusFacts facts;
  for (int i = 0; i < 40000; ++i) facts.error += "€";
  const std::string_view message = Conditions(StatusOf(Classic(), facts))[0].StringAt("message");
  EXPECT_EQ(base::CountCodePoints(message), 32768U);
  EXPECT_TRUE(message.ends_with("€"));
}

TEST_F(PolicyStatusTest, TransitionTimeMovesExactlyWhenReadinessChanges) {
  std::mt19937 random(17);
  for (doc::Value policy : {Classic(), Cel("ValidatingPolicy")}) {
    StatusFacts facts;
    doc::Value before = StatusOf(policy, facts);
    for (int step = 1; step < 200; ++step) {
      const std::string old_error = facts.error;
      facts = {.error = std::string(random() % 3, 'x'), .now_seconds = step};
      policy = doc::WithEntry(arena_, policy, "status", before);
      const doc::Value after = StatusOf(policy, facts);
      EXPECT_EQ(doc::DataEqual(before, after), old_error == facts.error);
      EXPECT_EQ(Conditions(after)[0].StringAt("status"), facts.error.empty() ? "True" : "False");
      EXPECT_EQ(Conditions(before)[0].StringAt("lastTransitionTime") ==
                    Conditions(after)[0].StringAt("lastTransitionTime"),
                old_error.empty() == facts.error.empty());
      before = after;
    }
  }
}

}  // namespace
}  // namespace portcullis::policy::kyverno

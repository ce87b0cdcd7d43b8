#include <gtest/gtest.h>

#include <random>
#include <string>
#include <string_view>

#include "background/catalog.h"
#include "background/reports/results.h"
#include "background/triggers/checkpoint.h"
#include "background/triggers/downstream.h"
#include "background/triggers/recorded_request.h"
#include "json/json.h"

namespace portcullis::background {
namespace {

using doc::Value;
using match::Operation;

class Background : public testing::Test {
 protected:
  Value Json(std::string_view text) { return *json::Parse(text, arena_); }

  TriggerRule Rule(const std::string& fields) {
    return ReadTriggerRules(
               Json(
                   R"({"kind":"ClusterPolicy","metadata":{"name":"p"},"spec":{"rules":[{"name":"r","match":{"resources":{"kinds":["Pod"]}},)" +
                   fields + "}]}}"))
        .at(0);
  }

  // Small, so that two of them often share fields.
  Value RandomMap(std::mt19937& random, int depth) {
    doc::MapBuilder out;
    out.Set("a", Value::Bool(random() % 2 == 0));
    for (const std::string_view key : {"b", "c"}) {
      if (random() % 2 == 0)
        out.Set(key, depth > 0 && random() % 2 == 0 ? RandomMap(random, depth - 1)
                                                    : Value::Bool(random() % 2 == 0));
    }
    return out.Build(arena_);
  }

  base::Arena arena_;
};

TEST_F(Background, RecordsOnlyWhatNoWatchShows) {
  for (const std::string data :
       {R"({"serviceAccountName":"x"})", R"("{{request.object.spec.serviceAccountName}}")"}) {
    const TriggerRule rule = Rule(R"("generate":{"data":)" + data + "}");
    for (const Operation operation : {Operation::kCreate, Operation::kUpdate, Operation::kDelete})
      EXPECT_FALSE(rule.NeedsRecord(operation, "")) << data;
    EXPECT_TRUE(rule.NeedsRecord(Operation::kConnect, "exec"));
  }
  for (const std::string variable :
       {"request.userInfo.username", "serviceAccountName", "serviceAccountNamespace",
        "request.oldObject.spec", "request.clusterRoles"}) {
    EXPECT_TRUE(Rule(R"("generate":{"name":"{{)" + variable + R"(}}"})")
                    .NeedsRecord(Operation::kUpdate, ""))
        << variable;
  }
  EXPECT_TRUE(Rule(R"("exclude":{"clusterRoles":["admin"]},"generate":{"name":"n"})")
                  .NeedsRecord(Operation::kCreate, ""));
}

TEST_F(Background, AnUpdateIsRecognisedOnlyOnceItIsStored) {
  std::mt19937 random(1);
  for (int i = 0; i < 2000; ++i) {
    const Value from = RandomMap(random, 2);
    const Value to = RandomMap(random, 2);
    SCOPED_TRACE(json::ToString(from) + " to " + json::ToString(to));
    const bool is_same = doc::DataEqual(from, to);
    EXPECT_TRUE(HasChanges(doc::WithEntry(arena_, to, "later", Value::Int(1)), from, to));
    EXPECT_EQ(HasChanges(doc::WithEntry(arena_, from, "later", Value::Int(1)), from, to), is_same);
    EXPECT_EQ(ResultsDigest({&from, 1}) == ResultsDigest({&to, 1}), is_same);
    EXPECT_EQ(Covers(from, to) && Covers(to, from), is_same);
  }
}

TEST_F(Background, SynchronizingKeepsOnlyWhatKubernetesWrote) {
  const Value live = Json(
      R"({"metadata":{"uid":"1","finalizers":["f"],"labels":{"pod-security.kubernetes.io/enforce":"privileged"},
      "annotations":{"deployment.kubernetes.io/revision":"2","added":"x"}},"spec":{"a":1,"b":2},"status":{"c":3}})");
  const Value expected = Json(R"({"metadata":{"uid":"1","finalizers":["f"],
      "annotations":{"deployment.kubernetes.io/revision":"2"}},"spec":{"a":0},"status":{"c":3}})");
  EXPECT_TRUE(doc::DataEqual(Replacement(live, Json(R"({"spec":{"a":0}})"), arena_), expected));
}

TEST_F(Background, CheckpointVersion1StaysReadable) {
  const std::string stored =
      R"({"version":1,"start":1,"rules":{"ClusterPolicy//p/r":{"apiVersion":"kyverno.io/v1",)"
      R"("uid":"u","since":{"time":2,"resourceVersion":3},"resourceVersion":4,"digest":5,)"
      R"("matchDigest":6,"deletes":true,"clonesList":false}},)"
      R"("handled":{"/api/v1/pods":{"time":7,"resourceVersion":8}}})";
  EXPECT_EQ(Checkpoint::Parse(stored)->ToJson(), stored);
  EXPECT_FALSE(Checkpoint::Parse(R"({"version":2})").ok());
  // Digests are stored, too: the first digits of the SHA-256 of `{}`.
  EXPECT_EQ(HashOf(Value::EmptyMap()), 0x44136fa355b3678U);
}

}  // namespace

}  // namespace portcullis::background

// Tests helpers of the background controllers that need no cluster, such as how generate rules are
// read, which admission requests are recorded, and the checkpoint's stored format.

#include <gtest/gtest.h>

#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "background/catalog.h"
#include "background/excluded_users.h"
#include "background/reports/results.h"
#include "background/triggers/journal/recorded_request.h"
#include "background/triggers/model/checkpoint.h"
#include "background/triggers/model/downstream.h"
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

  // Returns a random map that is small, so that two such maps often share fields.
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

TEST_F(Background, DeletesOnlyWhereKyvernoAlwaysDoes) {
  using enum Deletes;
  const auto of = [&](const std::string& blocks, const std::string& spec = {}) {
    const TriggerRule rule =
        ReadTriggerRules(Json(R"({"kind":"Policy","metadata":{"name":"p"},"spec":{)" + spec +
                              R"("rules":[{"name":"r","generate":{"synchronize":true},)" + blocks +
                              "}]}}"))
            .at(0);
    return std::pair(rule.with_trigger, rule.after_update);
  };
  const auto pods = [](const std::string& operations) {
    return R"({"resources":{"kinds":["Pod"],"operations":[)" + operations + "]}}";
  };
  const std::string all = R"("match":)" + pods("");
  const std::string mixed = "[" + pods(R"("CREATE")") + "," + pods("") + "]}";
  const std::string admins = R"({"resources":{"kinds":["Pod"]},"clusterRoles":["admin"]})";
  EXPECT_EQ(of(all), std::pair(kAlways, kAlways));
  EXPECT_EQ(of(R"("match":)" + pods(R"("CREATE")")), std::pair(kNever, kNever));
  EXPECT_EQ(of(R"("match":)" + pods(R"("CREATE","UPDATE")")), std::pair(kNever, kAlways));
  EXPECT_EQ(of(R"("match":{"all":)" + mixed), std::pair(kNever, kNever));
  EXPECT_EQ(of(R"("match":{"any":)" + mixed), std::pair(kSometimes, kSometimes));
  EXPECT_EQ(of(R"("match":)" + admins), std::pair(kSometimes, kSometimes));
  EXPECT_EQ(of(all + R"(,"exclude":)" + admins), std::pair(kSometimes, kSometimes));
  EXPECT_EQ(of(all + R"(,"exclude":)" + pods(R"("DELETE")")), std::pair(kSometimes, kAlways));
  EXPECT_EQ(of(all + R"(,"exclude":{"resources":{"names":["a"]}})"), std::pair(kAlways, kAlways));
  EXPECT_EQ(of(all, R"("webhookConfiguration":{"matchConditions":[{"expression":"true"}]},)"),
            std::pair(kSometimes, kSometimes));
}

TEST_F(Background, NamespacedGeneratingPoliciesDeleteNothing) {
  const auto of = [&](const std::string& kind, const std::string& more = {}) {
    return ReadTriggerRules(Json(R"({"kind":")" + kind +
                                 R"(","metadata":{"name":"p"},"spec":{"evaluation":{)" + more +
                                 R"("synchronize":{"enabled":true}}}})"))
        .at(0);
  };
  EXPECT_EQ(of("GeneratingPolicy").with_trigger, Deletes::kAlways);
  EXPECT_FALSE(of("GeneratingPolicy").orphans);
  EXPECT_EQ(of("GeneratingPolicy", R"("admission":{"enabled":false},)").with_trigger,
            Deletes::kNever);
  EXPECT_EQ(of("NamespacedGeneratingPolicy").with_trigger, Deletes::kNever);
  EXPECT_EQ(of("NamespacedGeneratingPolicy").after_update, Deletes::kNever);
  EXPECT_TRUE(of("NamespacedGeneratingPolicy").orphans);
}

TEST_F(Background, EmptyMembersDoNotChangeTheTypeOfARule) {
  const std::string no_sources = R"("clone":{},"cloneList":{})";
  const TriggerRule mutation =
      Rule(R"("mutate":{"mutateExistingOnPolicyUpdate":true,"targets":[{"kind":"Secret"}]},)"
           R"("generate":{)" +
           no_sources + "}");
  EXPECT_FALSE(mutation.generates);
  EXPECT_TRUE(mutation.on_existing);
  const TriggerRule generation = Rule(R"("mutate":{},"generate":{"name":"n",)" + no_sources + "}");
  EXPECT_TRUE(generation.generates);
  EXPECT_FALSE(generation.has_sources);
  EXPECT_TRUE(generation.has_one_target);
}

TEST_F(Background, OrphaningIsNoEditOfARule) {
  const auto classic = [&](const std::string& more) {
    return Rule(R"("generate":{)" + more + R"("synchronize":true})");
  };
  const auto cel = [&](const std::string& more) {
    return ReadTriggerRules(
               Json(R"({"kind":"GeneratingPolicy","metadata":{"name":"p"},"spec":{"evaluation":{)" +
                    more + R"("synchronize":{"enabled":true}}}})"))
        .at(0);
  };
  const std::string flag = R"("orphanDownstreamOnPolicyDelete":)";
  const std::vector<TriggerRule> families[] = {
      {classic(""), classic(flag + "false,"), classic(flag + "true,")},
      {cel(""), cel(flag + R"({"enabled":false},)"), cel(flag + R"({"enabled":true},)")}};
  for (const std::vector<TriggerRule>& versions : families) {
    for (const TriggerRule& rule : versions) {
      for (const TriggerRule& other : versions) EXPECT_TRUE(rule.WorksAs(other.digest));
      EXPECT_FALSE(rule.WorksAs(classic(R"("name":"n",)").digest));
      EXPECT_FALSE(rule.WorksAs(cel(R"("generateExisting":{"enabled":true},)").digest));
    }
  }
}

TEST_F(Background, OnlyPreconditionsOnTheTriggerAreSteady) {
  const auto is_unsteady = [&](const std::string& query) {
    return Rule(R"("generate":{"synchronize":true,"name":"{{random('a')}}{{request.operation}}"},
        "context":[{"name":"copy","variable":{"jmesPath":"request.object.data"}}],
        "preconditions":{"all":[{"operator":"Equals","value":"a","key":"{{)" +
                query + R"(}}"}]})")
        .has_unsteady_conditions;
  };
  for (const std::string query : {"request.object.metadata.labels.a || ''", "request.namespace",
                                  "length(request.object.spec.containers[?name == 'a'])"})
    EXPECT_FALSE(is_unsteady(query)) << query;
  for (const std::string query : {"request.operation || 'BACKGROUND'", "request.userInfo.username",
                                  "serviceAccountName", "request.oldObject.data", "copy", "copy.a",
                                  "images.containers.a.tag", "time_now()", "to_string(request)"})
    EXPECT_TRUE(is_unsteady(query)) << query;
}

TEST_F(Background, KubeletsWriteOnlyTheirOwnObjects) {
  const auto may_be = [&](const std::string& config, const std::string& plural,
                          const std::string& object = "{}") {
    webhooks::RequestFilter filter;
    filter.AddConfig(Json(config));
    return MayBeOfExcludedUser({.catalog = {}, .filter = &filter}, {"", "v1", plural, ""},
                               Json(object));
  };
  const std::string kubelets = R"({"excludeGroups":"system:nodes","excludeUsernames":"!ann"})";
  EXPECT_FALSE(may_be("{}", "nodes"));
  EXPECT_FALSE(may_be(kubelets, "secrets"));
  EXPECT_FALSE(may_be(kubelets, "pods"));
  EXPECT_TRUE(may_be(kubelets, "nodes"));
  for (const std::string pod :
       {"null", R"({"metadata":{"annotations":{"kubernetes.io/config.mirror":"a"}}})",
        R"({"status":{"conditions":[{"reason":"EvictionByEvictionAPI"}]}})"})
    EXPECT_TRUE(may_be(kubelets, "pods", pod)) << pod;
  for (const std::string key : {"Usernames", "Groups", "Roles", "ClusterRoles"})
    EXPECT_TRUE(may_be(R"({"exclude)" + key + R"(":"a"})", "secrets")) << key;
}

TEST_F(Background, MatchConditionsCountOnlyForWhatTheyMayExempt) {
  const auto may_be = [&](const std::string& expression, const std::string& plural) {
    const webhooks::RequestFilter filter;
    PolicyView view{.catalog = {}, .filter = &filter};
    view.selectors.conditions = Json(R"([{"name":"c","expression":")" + expression + R"("}])");
    return MayBeOfExcludedUser(view, {"", "v1", plural, ""},
                               Json(R"({"metadata":{"name":"a","namespace":"shop"}})"));
  };
  for (const std::string spares_secrets :
       {"!(request.resource.group == '' && request.resource.resource == 'nodes')",
        "!('system:nodes' in request.userInfo.groups)",
        "!request.userInfo.username.startsWith('system:node:')"}) {
    EXPECT_FALSE(may_be(spares_secrets, "secrets")) << spares_secrets;
    EXPECT_TRUE(may_be(spares_secrets, "nodes")) << spares_secrets;
  }
  EXPECT_FALSE(may_be("request.namespace != 'lab'", "secrets"));
  for (const std::string unknown :
       {"request.userInfo.username != 'ann'", "'system:nodes' in request.userInfo.groups",
        "request.?userInfo.username.orValue('') != 'ann'", "size(request.userInfo.groups) < 3",
        "request.operation != 'DELETE'", "request.options.fieldManager != 'helm'",
        "oldObject == null || oldObject.metadata.name == 'a'", "request.namespace != 'shop'",
        "!authorizer.path('/a').check('get').allowed()", "("})
    EXPECT_TRUE(may_be(unknown, "secrets")) << unknown;
}

TEST_F(Background, AnApiThatIsDownDiffersFromOneThatIsGone) {
  ApiResources down;
  down.Add(Json(R"({"items":[
      {"metadata":{"name":"down.example"},"versions":[{"version":"v1","freshness":"Stale"}]},
      {"metadata":{"name":"up.example"},"versions":[{"version":"v1","freshness":"Current"}]}]})"));
  EXPECT_TRUE(down.IsStale("down.example"));
  EXPECT_FALSE(down.IsStale("up.example"));
  EXPECT_FALSE(down == ApiResources());
}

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

TEST_F(Background, UpdatesThatWouldDrawValuesAreRecordedButNeverDenied) {
  const TriggerRule random = Rule(R"x("generate":{"name":"{{random('[a-z]{4}')}}"})x");
  EXPECT_TRUE(random.WantsRecord(Operation::kUpdate, ""));
  EXPECT_FALSE(random.NeedsRecord(Operation::kUpdate, ""));
  EXPECT_FALSE(random.WantsRecord(Operation::kCreate, ""));
  EXPECT_FALSE(Rule(R"("generate":{"name":"n"})").WantsRecord(Operation::kUpdate, ""));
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

TEST_F(Background, OnlyAWholeVersionOfTheSameObjectLiesBetween) {
  const auto object = [&](std::string_view version, std::string_view uid = "a") {
    return MapWithoutUnset(
        arena_,
        {{"apiVersion", "v1"},
         {"kind", "ConfigMap"},
         {"metadata", MapWithoutUnset(arena_, {{"uid", uid}, {"resourceVersion", version}})},
         {"data", MapWithoutUnset(arena_, {{"version", version}})}});
  };
  const auto update = [&](const Value& from, std::string_view api_version = "v1") {
    match::AdmissionRequest request;
    request.operation = Operation::kUpdate;
    request.kind.version = api_version;
    request.old_object = from;
    request.object = object("0");
    return request;
  };
  const match::AdmissionRequest request = update(object("9"));
  for (int version = 8; version < 13; ++version) {
    const match::AdmissionRequest other = update(object(std::to_string(version)));
    EXPECT_EQ(StartsBetween(other, request, object("11")), version == 10) << version;
    EXPECT_EQ(StartsBetween(other, request, Value()), version > 9) << version;
  }
  EXPECT_FALSE(StartsBetween(update(object("10", "b")), request, Value()));
  EXPECT_FALSE(StartsBetween(update(object("10"), "v2"), request, Value()));
  EXPECT_FALSE(
      StartsBetween(update(doc::WithoutEntry(arena_, object("10"), "data")), request, Value()));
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

// Tests helpers of the background controllers that need no cluster, such as how generate rules are
// read, which admission requests are recorded, and the checkpoint's stored format.

#include <gtest/gtest.h>

#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "analysis/deletions.h"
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

TEST_F(Background, KyvernosDeletionsDependOnOperationsAndUsers) {
  using enum analysis::Deletes;
  const auto of = [&](const std::string& blocks, const std::string& spec = {}) {
    const Value policy = Json(arena_.CopyString(
        R"({"kind":"Policy","metadata":{"name":"p"},"spec":{)" + spec +
        R"("rules":[{"name":"r","generate":{"synchronize":true},)" + blocks + "}]}}"));
    const Value rule = doc::Items(MapAt(policy, "spec"), "rules").front();
    return std::pair(analysis::DeletesOn(Operation::kDelete, policy, rule),
                     analysis::DeletesOn(Operation::kUpdate, policy, rule));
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

TEST_F(Background, OperationsOrAPreconditionLimitARuleToCreations) {
  const auto is_for_create_alone = [&](const std::string& operations, const std::string& more) {
    return ReadTriggerRules(
               Json(R"({"kind":"ClusterPolicy","metadata":{"name":"p"},"spec":{"rules":[{"name":"r",
                   "generate":{"synchronize":true},"match":{"resources":{"kinds":["Pod"],
                   "operations":[)" +
                    operations + "]}}" + more + "}]}}"))
        .at(0)
        .is_for_create_alone;
  };
  const auto precondition = [](const std::string& operations) {
    return R"(,"preconditions":{"all":[{"key":"{{request.operation}}","operator":"AnyIn","value":[)" +
           operations + "]}]}";
  };
  EXPECT_FALSE(is_for_create_alone("", ""));
  EXPECT_TRUE(is_for_create_alone(R"("CREATE")", ""));
  EXPECT_TRUE(is_for_create_alone("", precondition(R"("CREATE")")));
  EXPECT_FALSE(is_for_create_alone(R"("CREATE","UPDATE")", ""));
  EXPECT_FALSE(is_for_create_alone("", precondition(R"("CREATE","UPDATE")")));
}

TEST_F(Background, ATimeInANameTurnsSynchronizeOff) {
  const std::string generate = R"("generate":{"synchronize":true,"kind":"ConfigMap",)";
  EXPECT_FALSE(Rule(generate + R"x("name":"at-{{time_now_utc()}}"})x").synchronizes);
  EXPECT_TRUE(
      Rule(generate + R"x("name":"n","data":{"data":{"at":"{{time_now_utc()}}"}}})x").synchronizes);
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

TEST_F(Background, PreconditionsOnTheTriggerNeedNoRequest) {
  const auto with_key = [&](const std::string& query) {
    return Rule(R"("generate":{"synchronize":true,"name":"{{request.userInfo.username}}"},
        "preconditions":{"all":[{"operator":"Equals","value":"a","key":"{{)" +
                query + R"(}}"}]})");
  };
  for (const std::string query : {"request.object.metadata.labels.a || ''", "request.namespace",
                                  "request.operation || 'BACKGROUND'"})
    EXPECT_FALSE(with_key(query).has_request_conditions) << query;
  for (const std::string query :
       {"request.userInfo.username", "serviceAccountName", "request.oldObject.data"})
    EXPECT_TRUE(with_key(query).has_request_conditions) << query;
  EXPECT_EQ(with_key("request.object.metadata.labels.a").condition_fields.back(),
            (std::vector<std::string>{"metadata", "labels", "a"}));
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
  // A synchronized rule keeps its values.
  EXPECT_FALSE(Rule(R"x("generate":{"synchronize":true,"name":"{{random('[a-z]{4}')}}"})x")
                   .WantsRecord(Operation::kUpdate, ""));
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

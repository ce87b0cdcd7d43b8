// Which requests the webhook records for a rule that has both a `context` and preconditions.

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "example.h"

namespace portcullis::simulation {
namespace {

constexpr std::string_view kStateLabel = "{{request.object.metadata.labels.state}}";
// Each body writes the value of the entry `found` to the ConfigMap `result`.
constexpr std::string_view kGenerates = R"("generate":{"apiVersion":"v1","kind":"ConfigMap",
    "namespace":"shop","name":"result","data":{"data":{"v":"{{found.data.state}}"}}})";
constexpr std::string_view kGeneratesInLoop = R"("generate":{"foreach":[{"list":"['result']",
    "apiVersion":"v1","kind":"ConfigMap","namespace":"shop","name":"{{element}}",
    "data":{"data":{"v":"{{found.data.state}}"}}}]})";
constexpr std::string_view kMutates = R"("mutate":{
    "targets":[{"apiVersion":"v1","kind":"ConfigMap","namespace":"shop","name":"result"}],
    "patchStrategicMerge":{"data":{"v":"{{found.data.state}}"}}})";

// A rule for Deployments, whose only precondition is that `key` equals "busy".
struct RuleWithContext {
  std::string_view operations;
  std::string_view key = kStateLabel;
  std::string_view body = kGenerates;
  std::string_view kind = "Deployment";
  bool is_namespaced = false;
};

class RecordingCluster : public Cluster {
 public:
  explicit RecordingCluster(const RuleWithContext& rule, bool kyverno_compat = false)
      : Cluster(1, {.kyverno_compat = kyverno_compat}, QuietLog()) {
    Create(R"({"kind":"ConfigMap","metadata":{"name":"switch","namespace":"shop"},
        "data":{"state":"busy"}})");
    if (rule.body == kMutates)
      Create(R"({"kind":"ConfigMap","metadata":{"name":"result","namespace":"shop"}})");
    Create(Fill(R"({"apiVersion":"kyverno.io/v1",%1"name":"p"},
        "spec":{"background":false,"rules":[{"name":"r",
        "match":{"any":[{"resources":{"kinds":["%2"],"operations":[%3]}}]},
        "context":[{"name":"found","configMap":{"name":"switch","namespace":"shop"}},
          {"name":"hidden","variable":{"jmesPath":"found.data.state","default":"idle"}}],
        "preconditions":{"all":[{"key":"%4","operator":"Equals","value":"busy"}]},%5}]}})",
                {rule.is_namespaced ? R"("kind":"Policy","metadata":{"namespace":"shop",)"
                                    : R"("kind":"ClusterPolicy","metadata":{)",
                 rule.kind, rule.operations, rule.key, rule.body}));
    StartReplicas();
    RunFor(kUntilListed);
  }

  void CreateTrigger(const std::string& name, const std::string& state) {
    Expect(Create(Fill(R"({"kind":"Deployment",
        "metadata":{"name":"%1","namespace":"shop","labels":{"state":"%2"}}})",
                       {name, state}))
               .ok());
    RunFor(kUntilListed);
  }
  void SetState(const std::string& name, const std::string& state) {
    Expect(Patch("deployments/shop/" + name,
                 Fill(R"({"metadata":{"labels":{"state":"%1"}}})", {state}))
               .ok());
    RunFor(kUntilListed);
  }
  // Creates a Deployment in this state, updates it and its status, and deletes it.
  void LiveThrough(const std::string& state) {
    const std::string key = "deployments/shop/" + state;
    CreateTrigger(state, state);
    Expect(Patch(key, R"({"metadata":{"labels":{"edited":"yes"}}})").ok());
    Expect(Patch(key, R"({"status":{"replicas":2}})", "/status").ok());
    RunFor(kUntilListed);
    Expect(Delete(key).ok());
    RunFor(kUntilListed);
  }

  bool HasRecorded() {
    return std::ranges::any_of(server().log(), [](const Write& write) {
      const std::string key = write.Key();
      return key.ends_with("-journal-4") || key.ends_with("-journal-5") ||
             key.ends_with("-journal-7");
    });
  }
  bool HasResult() {
    return MapAt(server().Find("configmaps/shop/result"), "data").StringAt("v") == "busy";
  }
};

void SkippedRequestsAreNotRecorded() {
  // A creation needs a record only if the rule reads more than a watch shows.
  constexpr std::string_view kStateIfKnown =
      "{{request.userInfo.username && request.object.metadata.labels.state}}";
  for (const auto& [kind, operation, key] :
       {std::tuple("Deployment", R"("CREATE")", kStateIfKnown),
        std::tuple("Deployment", R"("UPDATE")", kStateLabel),
        std::tuple("Deployment/status", R"("UPDATE")", kStateLabel),
        std::tuple("Deployment", R"("DELETE")", kStateLabel)}) {
    for (const std::string_view body : {kGenerates, kGeneratesInLoop, kMutates}) {
      for (const bool is_namespaced : {false, true}) {
        RecordingCluster cluster({operation, key, body, kind, is_namespaced});
        cluster.LiveThrough("idle");
        Expect(!cluster.HasRecorded() && !cluster.HasResult());
        cluster.LiveThrough("busy");
        Expect(cluster.HasRecorded() && cluster.HasResult());
      }
    }
  }
}

// Otherwise the change would be credited to another user whose request was rejected.
void ARuleThatReadsTheRequesterRecordsSkippedChanges() {
  for (const char* operation : {R"("UPDATE")", R"("DELETE")"}) {
    RecordingCluster cluster({operation, "{{request.userInfo.username}}"});
    cluster.LiveThrough("idle");
    Expect(cluster.HasRecorded() && !cluster.HasResult());
  }
}

void ARuleRunsIfALookupMakesItsPreconditionsTrue() {
  for (const char* key : {"{{found.data.state}}", "{{hidden}}"}) {
    RecordingCluster cluster({R"("DELETE")", key});
    cluster.LiveThrough("idle");
    Expect(cluster.HasResult());
  }
}

void ARuleRunsIfItsPreconditionsBecomeTrue() {
  {
    RecordingCluster cluster({R"("UPDATE")",
                              "{{request.object.metadata.resourceVersion != "
                              "request.oldObject.metadata.resourceVersion && 'busy' || 'idle'}}"});
    cluster.LiveThrough("idle");
    Expect(cluster.HasResult());
  }
  RecordingCluster cluster({R"("CREATE")", "{{request.userInfo.username && request.name}}"});
  cluster.CreateTrigger(std::string(kRenamedPrefix) + "busy", "idle");
  Expect(cluster.HasResult());
}

// Returns whether a synchronized rule's object exists after each change of its trigger.
std::string HistoryOfSynchronizedObject(std::string_view operations, const std::string& query,
                                        bool kyverno_compat) {
  RecordingCluster cluster({operations, "{{" + query + "}}", R"("generate":{"synchronize":true,
      "apiVersion":"v1","kind":"ConfigMap","namespace":"shop","name":"result",
      "data":{"data":{"v":"{{found.data.state}}"}}})"},
                           kyverno_compat);
  cluster.CreateTrigger("web", "idle");
  std::string history;
  for (const char* state : {"busy", "idle", "busy", "done"}) {
    cluster.SetState("web", state);
    cluster.RunFor(kGracePeriod);
    history += cluster.HasResult() ? "+" : "-";
  }
  return history;
}

// A rule that reads managedFields has all its requests recorded, so it serves as the reference.
void ASynchronizedRuleDeletesWithoutTheSkippedRequests() {
  const std::string state = "request.object.metadata.labels.state";
  Expect(HistoryOfSynchronizedObject(R"("CREATE","UPDATE")", state, false) == "+-+-");
  for (const char* operations : {R"("UPDATE")", R"("CREATE","UPDATE")", R"("UPDATE","DELETE")"}) {
    for (const std::string reads :
         {"", "request.userInfo.username && ", "(request.oldObject.kind || 'new') && "}) {
      for (const bool kyverno_compat : {false, true}) {
        const std::string query = reads + state;
        Expect(HistoryOfSynchronizedObject(operations, query, kyverno_compat) ==
               HistoryOfSynchronizedObject(
                   operations, "request.object.metadata.managedFields[0] && `false` || " + query,
                   kyverno_compat));
      }
    }
  }
}

}  // namespace

void RunRecordingExamples() {
  Run<SkippedRequestsAreNotRecorded>();
  Run<ARuleThatReadsTheRequesterRecordsSkippedChanges>();
  Run<ARuleRunsIfALookupMakesItsPreconditionsTrue>();
  Run<ARuleRunsIfItsPreconditionsBecomeTrue>();
  Run<ASynchronizedRuleDeletesWithoutTheSkippedRequests>();
}

}  // namespace portcullis::simulation

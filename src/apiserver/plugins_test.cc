#include "apiserver/plugins.h"

#include <gtest/gtest.h>

#include <map>

#include "apiserver/defaulting/defaulting.h"
#include "json/json.h"

namespace portcullis::apiserver {
namespace {

class Objects final : public provider::Params {
 public:
  Objects(base::Arena& arena, std::initializer_list<std::string_view> texts) {
    for (const std::string_view text : texts) objects_.push_back(*json::Parse(text, arena));
  }
  provider::Lookup Find(std::string_view, std::string_view kind, std::string_view,
                        std::string_view name) const override {
    for (const doc::Value& object : objects_) {
      if (object.StringAt("kind") == kind && object.Find("metadata")->StringAt("name") == name) {
        return provider::Lookup::Found(object);
      }
    }
    return provider::Lookup::NotFound();
  }
  std::vector<doc::Value> List(std::string_view, std::string_view kind,
                               std::string_view) const override {
    std::vector<doc::Value> out;
    for (const doc::Value& object : objects_) {
      if (object.StringAt("kind") == kind) out.push_back(object);
    }
    return out;
  }

 private:
  std::vector<doc::Value> objects_;
};

class PluginsTest : public testing::Test {
 protected:
  // `spec` of a Pod as the plug-ins leave it, or why it is refused.
  std::string Pod(std::string_view spec, PluginObjects cluster = {}) {
    cluster.service_accounts = false;
    return WithServiceAccount(spec, cluster);
  }

  std::string WithServiceAccount(std::string_view spec, const PluginObjects& cluster = {}) {
    match::AdmissionRequest request;
    request.resource = {"", "v1", "pods"};
    request.ns = "default";
    const std::string text = R"({"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},"spec":)" +
                             std::string(spec) + "}";
    request.object = *json::Parse(text, arena_);
    const PluginResult result = RunMutatingPlugins(request, cluster, arena_);
    unknown_ = result.unknown;
    if (!result.refusal.empty()) return result.refusal;
    return json::ToString(*result.object.Find("spec"));
  }

  base::Arena arena_;
  std::string unknown_;
};

constexpr std::string_view kTolerant = R"("tolerations":[{"operator":"Exists"}])";

std::string Tolerant(std::string_view more) {
  return "{" + std::string(kTolerant) + (more.empty() ? "" : ",") + std::string(more) + "}";
}

TEST_F(PluginsTest, TolerationsOfAReplacedListComeBack) {
  const std::string spec = Pod(R"({"tolerations":[{"key":"spot","operator":"Exists"}],"priority":0,
              "preemptionPolicy":"PreemptLowerPriority"})");
  EXPECT_EQ(spec,
            R"({"tolerations":[{"key":"spot","operator":"Exists"},)"
            R"({"effect":"NoExecute","key":"node.kubernetes.io/not-ready","operator":"Exists",)"
            R"("tolerationSeconds":300},)"
            R"({"effect":"NoExecute","key":"node.kubernetes.io/unreachable","operator":"Exists",)"
            R"("tolerationSeconds":300}],"priority":0,"preemptionPolicy":"PreemptLowerPriority"})");
}

TEST_F(PluginsTest, AnEmptyRuntimeClassNameIsNotLookedUp) {
  const std::string spec =
      Tolerant(R"("runtimeClassName":"","priority":0,"preemptionPolicy":"PreemptLowerPriority")");
  const Objects objects(arena_, {});
  EXPECT_EQ(Pod(spec, {&objects, true}), spec);
}

TEST_F(PluginsTest, PriorityFollowsTheClass) {
  const Objects objects(arena_, {R"({"kind":"PriorityClass","metadata":{"name":"high"},
                                     "value":100,"preemptionPolicy":"Never"})"});
  const PluginObjects cluster{&objects, true};
  EXPECT_EQ(Pod(Tolerant(R"("priorityClassName":"high")"), cluster),
            Tolerant(R"("priorityClassName":"high","priority":100,"preemptionPolicy":"Never")"));
  EXPECT_EQ(Pod(Tolerant(R"("priorityClassName":"high","priority":0)"), cluster),
            "the integer value of priority (0) must not be provided in pod spec; priority "
            "admission controller computed 100 from the given PriorityClass name");
  EXPECT_EQ(Pod(Tolerant(R"("priorityClassName":"none")"), cluster),
            "no PriorityClass with name none was found");
  // Nobody said which classes there are.
  EXPECT_EQ(Pod(Tolerant(R"("priorityClassName":"none")")),
            Tolerant(R"("priorityClassName":"none")"));
  EXPECT_EQ(unknown_, "PriorityClass \"none\"");
}

TEST_F(PluginsTest, RuntimeClassGivesOverheadAndPlace) {
  const Objects objects(arena_, {R"({"kind":"RuntimeClass","metadata":{"name":"kata"},
      "overhead":{"podFixed":{"cpu":"250m"}},
      "scheduling":{"nodeSelector":{"kata":"yes"},"tolerations":[{"key":"k","operator":"Exists"}]}})"});
  const PluginObjects cluster{&objects, true};
  const std::string_view priority = R"("priority":0,"preemptionPolicy":"PreemptLowerPriority")";
  EXPECT_EQ(Pod(Tolerant(R"("runtimeClassName":"kata")"), cluster),
            Tolerant(R"("runtimeClassName":"kata",)" + std::string(priority) +
                     R"(,"overhead":{"cpu":"250m"},"nodeSelector":{"kata":"yes"})"));
  EXPECT_EQ(Pod(Tolerant(R"("runtimeClassName":"runc")"), cluster),
            "pod rejected: RuntimeClass \"runc\" not found");
  EXPECT_EQ(Pod(Tolerant(R"("runtimeClassName":"kata","nodeSelector":{"kata":"no"})"), cluster),
            "conflict: runtimeClass.scheduling.nodeSelector[kata] = yes; "
            "pod.spec.nodeSelector[kata] = no");
}

TEST_F(PluginsTest, LimitRangesFillWhatContainersLeaveOut) {
  const Objects objects(arena_, {R"({"kind":"LimitRange","metadata":{"name":"l"},"spec":{"limits":[
      {"type":"Container","default":{"memory":"1Gi"},"defaultRequest":{"cpu":"1"}}]}})"});
  match::AdmissionRequest request;
  request.resource = {"", "v1", "pods"};
  request.object =
      *json::Parse(R"({"spec":{"containers":[{"name":"a","resources":{}}],"priority":0}})", arena_);
  const doc::Value pod = RunMutatingPlugins(request, {&objects, true, false}, arena_).object;
  EXPECT_EQ(
      json::ToString(*doc::LookupKeys(pod, {"metadata", "annotations"})),
      R"({"kubernetes.io/limit-ranger":"LimitRanger plugin set: cpu request for container a; )"
      R"(memory limit for container a"})");
}

constexpr std::string_view kSettled =
    R"("tolerations":[{"operator":"Exists"}],"priority":0,"preemptionPolicy":"PreemptLowerPriority")";

TEST_F(PluginsTest, EveryPodRunsAsAnAccountWhoseTokenItsContainersRead) {
  const std::string text =
      WithServiceAccount("{" + std::string(kSettled) +
                         R"(,"containers":[{"name":"a"},{"name":"b","volumeMounts":[{"name":"v",
          "mountPath":"/var/run/secrets/kubernetes.io/serviceaccount"}]}]})");
  const doc::Value spec = *json::Parse(text, arena_);
  EXPECT_EQ(spec.StringAt("serviceAccountName"), "default");
  EXPECT_EQ(spec.StringAt("serviceAccount"), "default");
  EXPECT_EQ(json::ToString(*spec.Find("containers")),
            R"([{"name":"a","volumeMounts":[{"name":"kube-api-access-abcde","readOnly":true,)"
            R"("mountPath":"/var/run/secrets/kubernetes.io/serviceaccount"}]},)"
            R"({"name":"b","volumeMounts":[{"name":"v",)"
            R"("mountPath":"/var/run/secrets/kubernetes.io/serviceaccount"}]}])");
  ASSERT_EQ(spec.Find("volumes")->size(), 1);
  EXPECT_EQ(spec.Find("volumes")->as_list()[0].StringAt("name"), "kube-api-access-abcde");
  // Once more changes nothing.
  EXPECT_EQ(WithServiceAccount(text), text);
  const std::string pod = R"({"apiVersion":"v1","kind":"Pod","spec":)" + text + "}";
  const doc::Value written = WithoutTokenVolume(*json::Parse(pod, arena_), arena_);
  EXPECT_EQ(json::ToString(written).find("kube-api-access"), std::string::npos);
  EXPECT_EQ(written.Find("spec")->Find("volumes"), nullptr);
}

TEST_F(PluginsTest, AnAccountMayKeepItsTokenAndGivePullSecrets) {
  const Objects objects(arena_, {R"({"kind":"ServiceAccount","metadata":{"name":"robot"},
      "automountServiceAccountToken":false,"imagePullSecrets":[{"name":"pull"}]})"});
  const std::string settled(kSettled);
  const std::string robot =
      settled + R"(,"serviceAccountName":"robot","containers":[{"name":"a"}])";
  EXPECT_EQ(WithServiceAccount("{" + robot + "}", {&objects, true}),
            "{" + robot + R"(,"imagePullSecrets":[{"name":"pull"}]})");
  // The Pod has the last word.
  EXPECT_NE(
      WithServiceAccount("{" + robot + R"(,"automountServiceAccountToken":true})", {&objects, true})
          .find("kube-api-access-abcde"),
      std::string::npos);
  EXPECT_EQ(
      WithServiceAccount("{" + settled + R"(,"serviceAccountName":"gone"})", {&objects, true}),
      "error looking up service account default/gone: serviceaccount \"gone\" not found");
}

}  // namespace
}  // namespace portcullis::apiserver

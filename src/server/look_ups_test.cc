// What policies find of a cluster: which objects are watched for them, and what they get.

#include "lookup/look_ups.h"

#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>

#include "doc/edit.h"
#include "json/json.h"
#include "server/attempt.h"
#include "server/policy_folder.h"
#include "webhooks/post.h"

namespace portcullis::server {
namespace {

constexpr const char* kRules =
    R"("resourceRules":[{"apiGroups":[""],"apiVersions":["v1"],"operations":["CREATE"],"resources":["pods"]}])";

std::string CelPolicy(const std::string& expression) {
  return R"({"apiVersion":"policies.kyverno.io/v1","kind":"ValidatingPolicy","metadata":{"name":"p"},
    "spec":{"matchConstraints":{)" +
         std::string(kRules) + R"(},"validations":[{"message":"refused","expression":")" +
         expression + R"("}]}})";
}

std::string ClassicPolicy(const std::string& context, const std::string& denied_when) {
  return R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"c"},"spec":{"rules":[
    {"name":"r","match":{"any":[{"resources":{"kinds":["Pod"]}}]},"context":[)" +
         context +
         R"(],"validate":{"failureAction":"Enforce","message":"refused","deny":{"conditions":{"all":[
    {"key":")" +
         denied_when + R"(","operator":"Equals","value":"bad"}]}}}}]}})";
}

// A cluster whose objects are given as texts by their path.
class FakeCluster final : public ClusterSource {
 public:
  std::optional<ClusterPolicies> Policies() override { return ClusterPolicies{policies}; }

  lookup::Cache Objects(const lookup::WantedObjects& wanted) override {
    watched.clear();
    lookup::Cache out;
    for (const auto& item : wanted.params) out.params.push_back(Kind(item.resource));
    for (const auto& item : wanted.look_ups) out.look_ups.push_back(Kind(item.resource));
    return out;
  }

  void Add(const std::string& text) {
    auto object = std::make_shared<controllers::ClusterObject>();
    object->place = "object " + std::to_string(policies.size());
    object->text = text;
    policies.push_back(std::move(object));
  }
  void Put(const std::string& path, const std::string& ns, const std::string& name,
           const std::string& text) {
    auto object = std::make_shared<lookup::CachedObject>();
    object->ns = ns;
    object->name = name;

    base::Arena arena;
    object->value = doc::DeepCopy(object->memory, *json::Parse(text, arena));
    objects_[path][{ns, name}] = std::move(object);
    kinds_.erase(path);
  }
  void PutConfigMap(const std::string& name, const std::string& data) {
    Put("/api/v1/configmaps", "shop", name,
        R"({"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":")" + name +
            R"(","namespace":"shop","labels":{"a":"b"}},"data":{"a":")" + data + R"("}})");
  }

  ClusterObjects policies;
  std::set<std::string> watched;
  std::map<std::string, std::string> problems;  // by path

 private:
  std::shared_ptr<const lookup::CachedKind> Kind(const lookup::ClusterResource& resource) {
    watched.insert(resource.path);
    auto& kind = kinds_[resource.path];
    if (kind != nullptr) return kind;
    auto out = std::make_shared<lookup::CachedKind>();
    const schema::GroupVersion version = schema::ParseApiVersion(resource.api_version);
    out->group = version.group;
    out->version = version.version;
    out->resource = resource.path.substr(resource.path.rfind('/') + 1);
    out->kind = resource.kind;
    out->ns = resource.ns;
    out->problem = problems[resource.path];
    out->is_synced = out->problem.empty();
    for (const auto& [key, object] : objects_[resource.path]) out->objects.push_back(object);
    kind = std::move(out);
    return kind;
  }

  std::map<std::string, std::map<std::pair<std::string, std::string>,
                                 std::shared_ptr<const lookup::CachedObject>>>
      objects_;
  std::map<std::string, std::shared_ptr<const lookup::CachedKind>> kinds_;
};

class LookUps : public testing::Test {
 protected:
  // "allowed", or why not, for a Pod in the namespace shop.
  std::string Ask() {
    if (folder_ == nullptr) {
      folder_ = std::make_unique<PolicyFolder>(
          FolderOptions{.look_ups = *lookup::ParseLookUps(allowed_), .cached_look_ups = true},
          &cluster_);
    }
    loaded_ = folder_->Load();
    if (loaded_.snapshot == nullptr) return "waits";
    base::Arena arena;
    telemetry::Log log(STDERR_FILENO, telemetry::LogFormat::kText);
    ServerState state(log, Budgets(Budgets::kDefaultLimit, 1, 0));
    state.cluster.emplace(log, state.budgets.look_ups);
    state.cluster->allowed = *lookup::ParseLookUps(allowed_);
    state.cluster->cached = true;
    state.cluster->submit = [this](const std::shared_ptr<lookup::Fetch>& fetch) {
      const std::string& problem = cluster_.problems["/api/v1/configmaps"];
      fetch->response = {problem.empty() ? 404 : 403, 0, R"({"message":")" + problem + "\"}", {}};
      fetch->done = true;
    };
    Generation generation;
    static_cast<ServedPolicies&>(generation) = loaded_;
    Review review;
    review.tier = Tier::kHeavy;
    review.deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    input::SecretMask secrets;
    const auto endpoint = webhooks::Endpoint::Parse("/admit/validate");
    const Attempt::Inputs inputs{state, generation, *endpoint, nullptr, review,
                                 arena, secrets,    0,         {},      nullptr};
    Attempt attempt(inputs);
    const webhooks::Reply reply = attempt.Run(
        R"({"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":{"uid":"1",
        "operation":"CREATE","kind":{"version":"v1","kind":"Pod"},"namespace":"shop","name":"p",
        "resource":{"version":"v1","resource":"pods"},"object":{"apiVersion":"v1","kind":"Pod",
        "metadata":{"name":"p","namespace":"shop"},"spec":{"containers":[{"name":"a","image":"a"}]}}}})");
    return reply.answer.allowed ? "allowed" : std::string(reply.answer.status.message);
  }
  std::string Unread() const {
    std::string out;
    for (const lookup::Unreadable& item : loaded_.unreadable) {
      out += item.what + " " + item.reader.ToString() + ": " + item.why + "\n";
    }
    return out;
  }

  FakeCluster cluster_;
  std::vector<std::string> allowed_ = {"configmaps"};
  std::unique_ptr<PolicyFolder> folder_;
  LoadedPolicies loaded_;
};

TEST_F(LookUps, WordsOfTheOption) {
  const auto read = lookup::ParseLookUps({"configmaps", "apps/deployments", "secrets@shop"});
  ASSERT_TRUE(read.ok());
  EXPECT_EQ((*read)[1].group, "apps");
  EXPECT_EQ((*read)[1].resource, "deployments");
  EXPECT_EQ((*read)[2].ns, "shop");
  for (const char* word : {"", "ConfigMap", "apps/", "/pods", "secrets@", "a b"}) {
    EXPECT_FALSE(lookup::ParseLookUps({word}).ok()) << word;
  }
  const auto problem = [](const char* word) {
    const auto items = lookup::ParseLookUps({word});
    return items.ok() ? "none" : items.error().message;
  };
  EXPECT_EQ(problem("configmap"),
            "--look-up configmap: no resource \"configmap\" in the API group \"\"; did you mean "
            "\"configmaps\"?");
  EXPECT_EQ(
      problem("deployments"),
      "--look-up deployments: no resource \"deployments\" in the API group \"\"; it is in the "
      "group \"apps\"");
  EXPECT_EQ(problem("nonsense/x"),
            "--look-up nonsense/x: no resource \"x\" in the API group \"nonsense\"");
  // Only the cluster knows what there is in groups of others.
  EXPECT_EQ(problem("example.com/things"), "none");
  EXPECT_EQ(ProblemOf(lookup::ParseLookUps({"example.com/things"})->front(),
                      schema::TypeTable::Builtin()),
            "--look-up example.com/things: the cluster has no such resource");
}

TEST_F(LookUps, EveryReaderIsNamed) {
  allowed_.clear();
  cluster_.Add(CelPolicy("resource.List('v1', 'secrets', 'shop').items.size() == 0"));
  cluster_.Add(ClassicPolicy(R"({"name":"m","apiCall":{"urlPath":"/api/v1/secrets"}})", "{{ m }}"));
  Ask();
  EXPECT_EQ(Unread(),
            "secrets ValidatingPolicy p: --look-up does not allow it\n"
            "secrets ClusterPolicy c: --look-up does not allow it\n");
}

TEST_F(LookUps, ConfigMapOfAContextChangesWithoutCompiling) {
  cluster_.Add(ClassicPolicy(R"({"name":"m","configMap":{"name":"m","namespace":"shop"}})",
                             "{{ m.data.a }}"));
  cluster_.PutConfigMap("m", "good");
  EXPECT_EQ(Ask(), "allowed");
  EXPECT_EQ(cluster_.watched, (std::set<std::string>{"/api/v1/configmaps"}));
  const auto policies = loaded_.snapshot->policies;
  cluster_.PutConfigMap("m", "bad");
  EXPECT_NE(Ask().find("refused"), std::string::npos);
  EXPECT_TRUE(loaded_.has_new_objects);
  EXPECT_EQ(loaded_.snapshot->policies, policies);
  Ask();
  EXPECT_FALSE(loaded_.has_new_objects);
  EXPECT_EQ(Unread(), "");
}

TEST_F(LookUps, NothingIsWatchedThatNobodyReadsOrThatIsNotAllowed) {
  cluster_.Add(CelPolicy("resource.List('v1', 'secrets', 'shop').items.size() == 0"));
  EXPECT_NE(Ask().find("secrets cannot be looked up: --look-up does not allow it"),
            std::string::npos)
      << Ask();
  EXPECT_TRUE(cluster_.watched.empty());
  EXPECT_EQ(Unread(), "secrets ValidatingPolicy p: --look-up does not allow it\n");
  cluster_.policies.clear();
  EXPECT_EQ(Ask(), "allowed");
  EXPECT_EQ(Unread(), "");
}

TEST_F(LookUps, ListsAndWhatTheServerDoesNotGive) {
  cluster_.Add(CelPolicy("resource.List('v1', 'configmaps', 'shop').items.size() < 2"));
  cluster_.PutConfigMap("a", "1");
  EXPECT_EQ(Ask(), "allowed");
  cluster_.PutConfigMap("b", "1");
  EXPECT_EQ(Ask(), "Policy p failed: refused");
  cluster_.problems["/api/v1/configmaps"] = "configmaps is forbidden";
  cluster_.PutConfigMap("b", "2");
  EXPECT_NE(Ask().find("configmaps is forbidden"), std::string::npos) << Ask();
  EXPECT_EQ(Unread(), "configmaps ValidatingPolicy p: configmaps is forbidden\n");
}

TEST_F(LookUps, OnlyInOneNamespace) {
  allowed_ = {"configmaps@shop"};
  cluster_.Add(CelPolicy("resource.Get('v1', 'configmaps', 'shop', 'm').data.a == '1'"));
  cluster_.Put("/api/v1/namespaces/shop/configmaps", "shop", "m",
               R"({"metadata":{"name":"m","namespace":"shop"},"data":{"a":"1"}})");
  EXPECT_EQ(Ask(), "allowed");
  cluster_.policies.clear();
  cluster_.Add(CelPolicy("resource.List('v1', 'configmaps', '').items.size() == 1"));
  EXPECT_NE(Ask().find("cannot be looked up"), std::string::npos) << Ask();
}

TEST_F(LookUps, WhereOnlyRequestsTellAllThatIsAllowedIsWatched) {
  allowed_ = {"configmaps", "apps/deployments"};
  cluster_.Add(CelPolicy(
      "resource.List('v1', object.kind.replace('Pod', 'configmaps'), 'shop').items.size() == 1"));
  cluster_.PutConfigMap("a", "1");
  EXPECT_EQ(Ask(), "allowed");
  EXPECT_EQ(cluster_.watched,
            (std::set<std::string>{"/api/v1/configmaps", "/apis/apps/v1/deployments"}));
}

TEST_F(LookUps, PathsAndGlobalEntries) {
  cluster_.Add(ClassicPolicy(
      R"({"name":"m","apiCall":{"urlPath":"/api/v1/namespaces/{{ request.namespace }}/configmaps/m","jmesPath":"data.a"}})",
      "{{ m }}"));
  cluster_.PutConfigMap("m", "good");
  EXPECT_EQ(Ask(), "allowed");
  cluster_.PutConfigMap("m", "bad");
  EXPECT_NE(Ask().find("refused"), std::string::npos);
  cluster_.policies.clear();
  cluster_.Add(
      R"({"apiVersion":"kyverno.io/v2alpha1","kind":"GlobalContextEntry","metadata":{"name":"maps"},
      "spec":{"kubernetesResource":{"version":"v1","resource":"configmaps","namespace":"shop"}}})");
  cluster_.Add(ClassicPolicy(
      R"({"name":"m","globalReference":{"name":"maps","jmesPath":"[0].data.a"}})", "{{ m }}"));
  EXPECT_NE(Ask().find("refused"), std::string::npos) << Ask();
  cluster_.PutConfigMap("m", "good");
  EXPECT_EQ(Ask(), "allowed");
  cluster_.policies.clear();
  cluster_.Add(
      R"({"apiVersion":"kyverno.io/v2alpha1","kind":"GlobalContextEntry","metadata":{"name":"maps"},
      "spec":{"apiCall":{"urlPath":"/api/v1/namespaces/shop/configmaps","refreshInterval":"10s"}}})");
  cluster_.Add(ClassicPolicy(
      R"({"name":"m","globalReference":{"name":"maps","jmesPath":"items[0].data.a"}})", "{{ m }}"));
  EXPECT_EQ(Ask(), "allowed");
  cluster_.PutConfigMap("m", "bad");
  EXPECT_NE(Ask().find("refused"), std::string::npos) << Ask();
}

TEST_F(LookUps, ParametersNeedNoPermission) {
  allowed_.clear();
  const auto bind = [&](const std::string& ref) {
    cluster_.policies.clear();
    cluster_.Add(
        R"({"apiVersion":"admissionregistration.k8s.io/v1","kind":"ValidatingAdmissionPolicy",
        "metadata":{"name":"n"},"spec":{"paramKind":{"apiVersion":"v1","kind":"ConfigMap"},
        "matchConstraints":{)" +
        std::string(kRules) + R"(},"validations":[{"expression":"params.data.a == 'good'"}]}})");
    cluster_.Add(
        R"({"apiVersion":"admissionregistration.k8s.io/v1","kind":"ValidatingAdmissionPolicyBinding",
        "metadata":{"name":"n"},"spec":{"policyName":"n","validationActions":["Deny"],"paramRef":{)" +
        ref + R"(,"parameterNotFoundAction":"Allow"}}})");
  };
  bind(R"("name":"m")");
  cluster_.PutConfigMap("m", "good");
  EXPECT_EQ(Ask(), "allowed");
  cluster_.PutConfigMap("m", "bad");
  EXPECT_NE(Ask().find("failed expression"), std::string::npos) << Ask();
  bind(R"("selector":{"matchLabels":{"a":"b"}})");
  EXPECT_NE(Ask().find("failed expression"), std::string::npos) << Ask();
  // Nobody knows whether there is one.
  cluster_.problems["/api/v1/configmaps"] = "forbidden";
  cluster_.PutConfigMap("m", "good");
  EXPECT_NE(Ask().find("ConfigMap objects cannot be read: forbidden"), std::string::npos) << Ask();
}

// Who may write policies in one namespace must not read the others.
TEST_F(LookUps, ParametersOfPoliciesInANamespace) {
  allowed_.clear();
  const auto add = [&](const std::string& ns) {
    cluster_.policies.clear();
    cluster_.Add(
        R"({"apiVersion":"kyverno.io/v1","kind":"Policy","metadata":{"name":"c","namespace":"shop"},"spec":{
        "rules":[{"name":"r","match":{"any":[{"resources":{"kinds":["Pod"]}}]},"validate":{
        "failureAction":"Enforce","cel":{"paramKind":{"apiVersion":"v1","kind":"ConfigMap"},
        "paramRef":{"name":"m","namespace":")" +
        ns + R"(","parameterNotFoundAction":"Allow"},
        "expressions":[{"expression":"params.data.a == 'good'","message":"refused"}]}}}]}})");
  };
  cluster_.PutConfigMap("m", "good");
  add("shop");
  EXPECT_NE(Ask().find("--look-up does not allow it"), std::string::npos) << Ask();
  EXPECT_TRUE(cluster_.watched.empty());
  folder_ = nullptr;
  allowed_ = {"configmaps"};
  EXPECT_EQ(Ask(), "allowed");
  add("bank");
  EXPECT_NE(Ask().find("different from policy namespace"), std::string::npos) << Ask();
}

}  // namespace
}  // namespace portcullis::server

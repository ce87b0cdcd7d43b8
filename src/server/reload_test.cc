// A reload reuses its results for unchanged documents. These tests check that nothing stale is
// kept, and that a change causes a rescan only of the namespaces that it affects.

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "server/policy_folder.h"

namespace portcullis::server {
namespace {

class Reload : public testing::Test, public ClusterSource {
 protected:
  using Scopes = std::set<std::string>;

  std::optional<ClusterPolicies> Policies() override {
    ClusterPolicies out{.objects = {}, .kyverno_config = config_};
    for (const auto& [place, object] : objects_) out.objects.push_back(object);
    return out;
  }
  lookup::Cache Objects(const lookup::WantedObjects& /*wanted*/) override { return {}; }

  PolicyFolder NewFolder() {
    webhooks::WebhookTarget target;
    webhooks::ReadService("portcullis/portcullis", target);
    return PolicyFolder({.exceptions = {"trusted"}, .self_service = true, .target = target}, this);
  }

  void Put(const std::string& api_version, const std::string& kind, const std::string& ns,
           const std::string& name, const std::string& spec) {
    const std::string place = kind + " " + ns + (ns.empty() ? "" : "/") + name;
    objects_[place] = std::make_shared<controllers::ClusterObject>(controllers::ClusterObject{
        place, place,
        "{apiVersion: " + api_version + ", kind: " + kind + ", metadata: {name: " + name +
            ", namespace: '" + ns + "'}, spec: {" + spec + "}}"});
  }
  void PutClassic(const std::string& ns, const std::string& kind,
                  const std::string& action = "Enforce") {
    Put("kyverno.io/v1", ns.empty() ? "ClusterPolicy" : "Policy", ns, "classic",
        "rules: [{name: r, match: {resources: {kinds: [" + kind +
            "]}}, validate: {failureAction: " + action + ", pattern: {spec: {a: b}}}}]");
  }
  void PutCel() {
    Put("policies.kyverno.io/v1", "ValidatingPolicy", "", "cel",
        "matchConstraints: {resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: "
        "[CREATE], resources: [pods]}]}, validations: [{expression: 'false'}]");
  }
  // Adds a classic PolicyException. `match` is either a whole `match` block or a single filter.
  void PutClassicException(const std::string& match, const std::string& policy = "classic",
                           const std::string& ns = "trusted") {
    Put("kyverno.io/v2", "PolicyException", ns, "e",
        "exceptions: [{policyName: " + policy + ", ruleNames: [r]}], match: " +
            (match.starts_with("{resources") ? "{any: [" + match + "]}" : match));
  }
  void PutCelException(const std::string& condition, const std::string& more = "") {
    Put("policies.kyverno.io/v1", "PolicyException", "trusted", "e",
        more +
            "policyRefs: [{name: cel, kind: ValidatingPolicy}], matchConditions: [{name: c, "
            "expression: \"" +
            condition + "\"}]");
  }

  const LoadedPolicies& Load() {
    loaded_ = folder_.Load();
    for (const BrokenPolicy& broken : loaded_.broken) ADD_FAILURE() << broken.error.message;
    return loaded_;
  }

  // Reloads, and returns the namespaces that need a new scan since the last call. "" stands for the
  // whole cluster.
  Scopes Rescanned(bool namespaced = true, std::int64_t now = 0) {
    const background::Catalog& catalog = *Load().catalog;
    std::map<std::string, std::uint64_t> before = std::exchange(digests_, {});
    for (const background::PolicyEntry& policy : catalog.policies()) {
      for (const auto& [ns, digest] : catalog.DigestsByNamespace(policy, namespaced, now)) {
        digests_[ns] += digest;
        before[ns] -= digest;
      }
    }
    Scopes out;
    for (const auto& [ns, difference] : before) {
      if (difference != 0) out.insert(ns);
    }
    return out;
  }
  void ExpectExceptionRescans(const Scopes& wanted, bool namespaced = true) {
    EXPECT_EQ(Rescanned(namespaced), wanted);
    std::erase_if(objects_,
                  [](const auto& one) { return one.first.starts_with("PolicyException"); });
    EXPECT_EQ(Rescanned(namespaced), wanted) << "when it is deleted";
  }

  std::map<std::string, std::shared_ptr<const controllers::ClusterObject>> objects_;
  std::string config_;
  PolicyFolder folder_ = NewFolder();
  LoadedPolicies loaded_;
  std::map<std::string, std::uint64_t> digests_;
};

TEST_F(Reload, GivesWhatANewReplicaLoads) {
  const auto expect_same = [&](std::size_t compiled, bool is_reached) {
    EXPECT_EQ(Load().compiled, compiled);
    const LoadedPolicies fresh = NewFolder().Load();
    EXPECT_EQ(loaded_.routing->configurations(), fresh.routing->configurations());
    EXPECT_EQ(loaded_.for_controllers->policies, fresh.for_controllers->policies);
    EXPECT_EQ(loaded_.catalog->PoliciesIn("a")[0]->digest,
              fresh.catalog->PoliciesIn("a")[0]->digest);
    EXPECT_EQ(loaded_.routing->WhyUnreachable("Policy a/classic").empty(), is_reached);
  };
  for (const char* ns : {"", "a", "b"}) PutClassic(ns, "Service");
  expect_same(3, true);
  PutClassic("a", "Secret", "Audit");
  expect_same(1, true);
  PutClassicException("{resources: {kinds: [Service]}}");
  expect_same(1, true);
  config_ = R"({"resourceFilters": "[Secret,*,*]"})";
  expect_same(0, false);
  config_.clear();
  expect_same(0, true);
}

TEST_F(Reload, AMistakeIsReportedAtEachLoadUntilItIsCorrected) {
  PutClassic("a", "Pod");
  Load();
  PutClassic("a", "Pod", "Enforced");
  for (const char* kind : {"Pod", "Service", "Secret"}) {
    PutClassic("b", kind);
    const LoadedPolicies loaded = folder_.Load();
    ASSERT_EQ(loaded.broken.size(), 1U);
    EXPECT_EQ(loaded.broken[0].instead, BrokenPolicy::Instead::kOldVersion);
  }
  PutClassic("a", "Pod", "Audit");
  EXPECT_FALSE(Load().catalog->PoliciesIn("a")[0]->denies);
}

TEST_F(Reload, AnUnchangedExceptionIsReportedWhenItsPolicyGoes) {
  PutClassic("", "Pod");
  PutCel();
  PutCelException("true");
  const std::size_t before = Load().diagnostics.size();
  objects_.erase("ValidatingPolicy cel");
  ASSERT_EQ(Load().diagnostics.size(), before + 1);
  EXPECT_EQ(loaded_.diagnostics.back().error.span.file, "PolicyException trusted/e");
}

TEST_F(Reload, TenantsThatMatchAlikeShareTheirRules) {
  for (const char* ns : {"a", "b"}) PutClassic(ns, "Pod");
  PutClassic("c", "Service");
  const background::Catalog& catalog = *Load().catalog;
  const auto rules_in = [&](const char* ns) { return catalog.PoliciesIn(ns)[0]->resources; };
  EXPECT_EQ(rules_in("a").begin(), rules_in("b").begin());
  EXPECT_EQ(rules_in("c").begin()->resources[0].resource, "services");
  rules_in("a").Edit().clear();
  EXPECT_FALSE(rules_in("b").empty());
}

TEST_F(Reload, AScanFindsNoPoliciesOfOtherNamespaces) {
  for (const char* ns : {"", "a", "b", "c"}) PutClassic(ns, "Pod");
  const engine::PolicySet::Member& family = Load().snapshot->policies->families()[0];
  const auto found_for = [&](const char* ns) {
    match::AdmissionRequest request;
    request.kind.kind = "Pod";
    request.ns = ns;
    base::Arena arena;
    base::ArenaVector<std::uint32_t> numbers{base::ArenaAllocator<std::uint32_t>(arena)};
    family.index.Find(request, numbers, /*skips_other_namespaces=*/true);
    Scopes out;
    for (const std::uint32_t number : numbers) out.insert(family.set->info(number).ns);
    return out;
  };
  EXPECT_EQ(found_for("b"), (Scopes{"", "b"}));
  EXPECT_EQ(found_for("d"), Scopes{""});
  EXPECT_EQ(found_for(""), Scopes{""});
}

TEST_F(Reload, AClassicExceptionRescansTheNamespacesThatItCanMatch) {
  PutClassic("", "Pod");
  PutClassic("own", "Pod");
  Rescanned();
  const auto pods = [](const std::string& more) {
    return "{resources: {kinds: [Pod], " + more + "}}";
  };
  const std::string in_a = pods("namespaces: [a]"), anywhere = pods("names: [web]");
  const auto by_name = [&](const std::string& relation) {
    return pods(
        "namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: " +
        relation + ", values: [a]}]}");
  };
  const std::pair<std::string, Scopes> cases[] = {
      {in_a, {"a"}},
      {"{any: [" + in_a + ", " + pods("namespaces: [b, c]") + "]}", {"a", "b", "c"}},
      {"{any: [" + in_a + ", " + anywhere + "]}", {""}},
      {"{all: [" + anywhere + ", " + in_a + "]}", {"a"}},
      {pods("namespaces: [a, 'team-*']"), {""}},
      {pods("namespaces: [a/secrets]"), {""}},
      {pods("namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: a}}"), {"a"}},
      {pods("namespaceSelector: {matchLabels: {team: a}}"), {""}},
      {by_name("In"), {"a"}},
      {by_name("NotIn"), {""}}};
  for (const auto& [match, wanted] : cases) {
    SCOPED_TRACE(match);
    PutClassicException(match);
    ExpectExceptionRescans(wanted);
  }
  PutClassicException(anywhere, "own/classic");
  ExpectExceptionRescans({"own"});
  PutClassicException(anywhere, "missing");
  ExpectExceptionRescans({});
  PutClassicException(anywhere, "classic", "tenant");  // the policy allows no self-service
  ExpectExceptionRescans({});
}

TEST_F(Reload, ACelExceptionRescansTheNamespacesThatItCanMatch) {
  PutCel();
  Rescanned();
  const std::pair<std::string, Scopes> cases[] = {
      {"object.metadata.namespace == 'a'", {"a"}},
      {"object.metadata.name == 'web' && 'a' == request.namespace", {"a"}},
      {"request.namespace in ['a', 'b'] || request.namespace == 'c'", {"a", "b", "c"}},
      {"object.metadata.?namespace.orValue('') == 'a'", {"a"}},
      {"request.namespace == 'a' || object.metadata.name == 'web'", {""}},
      {"request.namespace in ['a', request.name]", {""}},
      {"request.namespace != 'a'", {""}},
      {"!(request.namespace == 'a')", {""}},
      {"object.metadata.name == 'a'", {""}}};
  for (const auto& [condition, wanted] : cases) {
    SCOPED_TRACE(condition);
    PutCelException(condition);
    ExpectExceptionRescans(wanted);
  }
  PutCelException("object.metadata.namespace == 'a'");
  ExpectExceptionRescans({""}, /*namespaced=*/false);
}

TEST_F(Reload, AnExceptionThatMovesOrExpiresRescansWhatItLeaves) {
  PutCel();
  PutCelException("request.namespace == 'a'");
  Rescanned();
  PutCelException("request.namespace == 'b'", "expiresAt: '2100-01-01T00:00:00Z', ");
  EXPECT_EQ(Rescanned(), (Scopes{"a", "b"}));
  EXPECT_EQ(Rescanned(true, 4'102'444'799), Scopes{});
  EXPECT_EQ(Rescanned(true, 4'102'444'801), Scopes{"b"});
}

}  // namespace
}  // namespace portcullis::server

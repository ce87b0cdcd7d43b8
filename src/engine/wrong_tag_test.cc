// Tests that reading a value as the wrong type fails only the policy that was being evaluated.

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>

#include "doc/wrong_tag.h"
#include "engine/evaluate.h"
#include "engine/policy_set.h"
#include "engine/review.h"
#include "json/json.h"
#include "policy/common/context.h"

namespace portcullis::engine {
namespace {

#ifndef NDEBUG

TEST(WrongTagDeathTest, AbortsInBuildsWithAssertions) {
  EXPECT_DEATH(doc::Value::String("text").as_map(), "check failed");
}

#else

TEST(WrongTag, NoAccessorFollowsThePointer) {
  const doc::Value number = doc::Value::Int(8);
  const auto before = doc::WrongTagReads();
  EXPECT_TRUE(number.as_string().empty());
  EXPECT_TRUE(doc::Value::String("text").as_list().empty());
  EXPECT_TRUE(doc::Value::String("text").as_map().empty());
  EXPECT_TRUE(doc::Value::String("text").key_hashes().empty());
  EXPECT_EQ(number.map_rep()->index, nullptr);
  EXPECT_TRUE(number.held().is_null());
  EXPECT_FALSE(number.error()->message.empty());
  EXPECT_EQ(cel::HostTypeOf(number).get, nullptr);
  EXPECT_EQ(static_cast<const cel::Type*>(number.type_ptr())->kind, cel::TypeKind::kDyn);
  EXPECT_EQ(doc::WrongTagReads() - before, 9U);
}

class MisreadingTimer final : public policy::PolicyTimer {
 public:
  void Start(const policy::PolicyInfo& policy) override {
    if (policy.name == "faulty") doc::Value::String("text").as_map();
  }
  void Stop() override {}
};

// Loads two policies with this spec, `faulty` and `sound`, which would both admit the request. A
// value is misread while `faulty` runs, and only that policy must get an error.
void ExpectMisreadFails(const std::string& version, const std::string& kind,
                        const std::string& spec, bool is_admitted = false) {
  SCOPED_TRACE(kind + spec);
  base::Arena arena;
  PolicySetBuilder builder;
  for (const char* name : {"faulty", "sound"}) {
    const std::string_view text =
        arena.Join({R"({"apiVersion": ")", version, R"(", "kind": ")", kind,
                    R"(", "metadata": {"name": ")", name, R"("}, "spec": {)", spec, "}}"});
    const auto report = builder.Add({*json::Parse(text, arena), {}}, policy::LoadMode::kStrict);
    ASSERT_TRUE(report.errors.empty()) << report.errors.front().message;
  }
  Snapshot snapshot;
  snapshot.types = {std::shared_ptr<const void>(), &schema::TypeTable::Builtin()};
  snapshot.policies = builder.Build(true);
  constexpr std::string_view kNode = R"({"uid": "1", "operation": "CREATE", "name": "a",
      "kind": {"version": "v1", "kind": "Node"}, "resource": {"version": "v1", "resource": "nodes"},
      "object": {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "a"}}})";
  const auto request = ReadRequest(*json::Parse(kNode, arena));
  Options options;
  options.purpose = policy::Purpose::kReport;
  options.rows = true;
  MisreadingTimer timer;
  options.limits.timer = &timer;

  const Answer answer = Evaluate(snapshot, *request, options, arena);
  EXPECT_EQ(answer.allowed, is_admitted);
  EXPECT_EQ(answer.status.message.find(kind + " faulty") == std::string_view::npos, is_admitted);
  EXPECT_FALSE(answer.mutated);
  EXPECT_TRUE(answer.produced.empty());
  EXPECT_EQ(answer.rows.size(), 2U);
  for (const policy::ResultRow& row : answer.rows)
    EXPECT_EQ(row.outcome == policy::Outcome::kError, row.policy->name == "faulty");

  options.limits.timer = nullptr;
  EXPECT_TRUE(Evaluate(snapshot, *request, options, arena).allowed);
}

TEST(WrongTag, FailsThePolicyInEveryFamily) {
  const std::string nodes = R"("matchConstraints": {"resourceRules": [{"apiGroups": [""],
      "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["nodes"]}]}, )";
  const std::string validates =
      nodes + R"("failurePolicy": "Ignore", "validations": [{"expression": "true"}])";
  const std::string mutates = nodes + R"("reinvocationPolicy": "Never", "mutations": [
      {"patchType": "JSONPatch", "jsonPatch": {"expression":
       "[JSONPatch{op: 'add', path: '/metadata/labels', value: {'a': 'b'}}]"}}])";
  const std::string schedule = R"("schedule": "* * * * *")";
  ExpectMisreadFails("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicy", validates);
  ExpectMisreadFails("admissionregistration.k8s.io/v1", "MutatingAdmissionPolicy", mutates);
  ExpectMisreadFails("policies.kyverno.io/v1", "ValidatingPolicy", validates);
  ExpectMisreadFails("policies.kyverno.io/v1", "MutatingPolicy", mutates);
  ExpectMisreadFails("policies.kyverno.io/v1", "DeletingPolicy", nodes + schedule);

  const std::string match = R"("match": {"any": [{"resources": {"kinds": ["Node"]}}]}, )";
  ExpectMisreadFails("kyverno.io/v2", "ClusterCleanupPolicy", match + schedule);
  for (const char* rule :
       {R"("validate": {"pattern": {"kind": "Node"}})",
        R"("mutate": {"patchStrategicMerge": {"metadata": {"labels": {"a": "b"}}}})",
        R"("generate": {"apiVersion": "v1", "kind": "ConfigMap", "name": "a", "namespace": "b",
                        "data": {"data": {"a": "b"}}})"}) {
    ExpectMisreadFails(
        "kyverno.io/v1", "ClusterPolicy",
        R"("validationFailureAction": "Enforce", "rules": [{"name": "r", )" + match + rule + "}]");
  }

  // The error of a policy that only audits denies nothing, unless the policy also mutates.
  ExpectMisreadFails("policies.kyverno.io/v1", "ValidatingPolicy",
                     validates + R"(, "validationActions": ["Audit", "Warn"])", true);
  const std::string audits = R"("rules": [{"name": "r", )" + match;
  ExpectMisreadFails("kyverno.io/v1", "ClusterPolicy",
                     audits + R"("validate": {"pattern": {"kind": "Node"}}}])", true);
  ExpectMisreadFails("kyverno.io/v1", "ClusterPolicy",
                     audits + R"("mutate": {"patchStrategicMerge": {"spec": {"podCIDR": "a"}}}}])");
}

#endif

}  // namespace
}  // namespace portcullis::engine

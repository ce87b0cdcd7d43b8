// Tests that the index of a cluster's RBAC objects gives the same answers as the offline
// authorizer.

#include "lookup/rbac_index.h"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <set>
#include <string>

#include "json/json.h"

namespace portcullis::lookup {
namespace {

class RbacIndexTest : public testing::Test {
 protected:
  std::string OneOf(std::initializer_list<const char*> choices) {
    return choices.begin()[random_() % choices.size()];
  }

  std::string AnySubject() {
    return OneOf({R"({"kind":"User","name":"ann"})",
                  R"({"kind":"User","name":"ann","namespace":"a"})",
                  R"({"kind":"Group","name":"ann"})", R"({"kind":"Group","name":"dev"})",
                  R"({"kind":"ServiceAccount","name":"bot"})",
                  R"({"kind":"ServiceAccount","name":"bot","namespace":"a"})",
                  R"({"kind":"User","name":"system:serviceaccount:b:bot"})", R"({"name":"x"})"});
  }

  // Creates, replaces or deletes one object.
  void ChangeSomething() {
    const std::string kind = OneOf({"Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding"});
    const std::string ns = kind.starts_with("Cluster") ? "" : OneOf({"a", "b"});
    const std::string name = OneOf({"x", "y"});
    std::string text = R"({"apiVersion":"rbac.authorization.k8s.io/v1","kind":")" + kind;
    text += R"(","metadata":{"namespace":")" + ns + R"(","name":")" + name;
    text +=
        R"("},"rules":[{"apiGroups":[""],"resources":["pods"],"verbs":[")" + OneOf({"get", "list"});
    text += R"("]}],"roleRef":{"kind":")" + OneOf({"Role", "ClusterRole"});
    text += R"(","name":")" + OneOf({"x", "y", "cluster-admin"});
    text += R"("},"subjects":[)" + AnySubject() + "," + AnySubject() + "]}";
    auto& [object, entry] = objects_[kind + "/" + ns + "/" + name];
    object = *json::Parse(text, arena_);
    RbacIndex::Change change{entry, nullptr};
    if (random_() % 3 != 0) change.after = std::make_shared<RbacEntry>(RbacEntryOf(kind, object));
    entry = change.after;
    index_->Apply({&change, 1});
  }

  static std::set<std::string> Roles(const provider::Authorizer& authorizer,
                                     const provider::AuthorizationRequest& request) {
    std::set<std::string> out;
    const std::string_view groups[] = {request.user.groups.front()};
    authorizer.VisitRolesIn(request.ns, request.user.username, groups,
                            [&](std::string_view ns, std::string_view name) {
                              out.insert(std::string(ns).append(":").append(name));
                            });
    return out;
  }

  std::mt19937 random_{1};
  base::Arena arena_;
  std::map<std::string, std::pair<doc::Value, RbacEntryPtr>> objects_;
  std::shared_ptr<RbacIndex> index_ = std::make_shared<RbacIndex>();
};

TEST_F(RbacIndexTest, AgreesWithTheOfflineAuthorizerAfterEachChange) {
  const auto indexed = RbacIndex::AuthorizerOf(index_);
  int allowed = 0;
  for (int round = 0; round < 3000; ++round) {
    ChangeSomething();
    auto expected = apiserver::RbacAuthorizer::WithoutBuiltins();
    for (const auto& [key, object] : objects_) {
      if (object.second != nullptr) expected.Add(object.first);
    }
    provider::AuthorizationRequest request;
    request.user.username = OneOf({"ann", "bot", "system:serviceaccount:a:bot",
                                   "system:serviceaccount:b:bot", "system:serviceaccount::bot"});
    request.user.groups = {OneOf({"dev", "system:authenticated"})};
    request.ns = OneOf({"", "a", "b"});
    request.verb = "get";
    request.resource = "pods";
    ASSERT_EQ(Roles(*indexed, request), Roles(expected, request)) << round;
    const provider::AuthorizationDecision decision = indexed->Authorize(request);
    ASSERT_EQ(decision.answer, expected.Authorize(request).answer) << round;
    ASSERT_EQ(decision.reason, expected.Authorize(request).reason) << round;
    if (decision.answer == provider::AuthorizationDecision::Answer::kAllow) ++allowed;
  }
  EXPECT_GT(allowed, 100);
}

}  // namespace
}  // namespace portcullis::lookup

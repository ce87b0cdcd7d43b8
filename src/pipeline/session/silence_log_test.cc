#include "pipeline/session/silence_log.h"

#include <gtest/gtest.h>

#include <map>

#include "yaml/yaml.h"

namespace portcullis::pipeline {
namespace {

using policy::PolicyInfo;
using policy::Silence;

// Writes down what it is told, and wants all of it.
class Scribe final : public policy::SilenceObserver {
 public:
  explicit Scribe(bool asks_all) : asks_all_(asks_all) {}
  std::string text;

  bool AsksAll(const match::AdmissionRequest& request) override {
    text += "ask " + std::string(request.resource.resource) + "\n";
    return asks_all_;
  }
  bool IsWanted(const PolicyInfo&) override { return true; }
  void Note(const PolicyInfo& policy, Silence, std::string_view why) override {
    text.append(policy.name).append(": ").append(why).append("\n");
  }
  void NoteDefault(const PolicyInfo& policy, std::string_view what, std::string_view) override {
    text.append(policy.name).append(" default ").append(what).append("\n");
  }
  void Meet(const PolicyInfo& policy, const policy::PolicyPart& part) override {
    text.append(policy.name).append(" meets with ").append(part.path).append("\n");
  }
  bool IsWanted(const PolicyInfo&, const policy::PolicyPart&) override { return true; }
  void Note(const PolicyInfo& policy, const policy::PolicyPart& part, Silence,
            std::string_view why) override {
    text.append(policy.name).append(" ").append(part.path).append(": ").append(why).append("\n");
  }

 private:
  bool asks_all_;
};

class SilenceLogTest : public ::testing::Test {
 protected:
  SilenceLogTest() {
    engine::PolicySetBuilder builder;
    for (const char* resource : {"pods", "services"}) {
      const std::string text = std::string(R"(
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: about-)") + resource +
                               R"(}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [)" +
                               resource + R"(]}]
  validations: [{expression: "true"}]
)";
      const auto document = yaml::Parse(text, arena_);
      builder.Add({*document, {}}, policy::LoadMode::kStrict);
    }
    set_ = builder.Build(true);
    for (const engine::PolicySet::Member& member : set_->families()) {
      for (std::size_t i = 0; i < member.set->size(); ++i) {
        infos_[member.set->info(i).name] = &member.set->info(i);
      }
    }
  }

  // A request for a Pod, as families would tell of it.
  void TellOfPod(SilenceLog& log) {
    match::AdmissionRequest request;
    request.resource = {"", "v1", "pods"};
    request.kind = {"", "v1", "Pod"};
    const bool asks_all = log.AsksAll(request);
    if (log.IsWanted(pods())) log.Note(pods(), Silence::kNoMatch, "no such label");
    if (asks_all) log.Note(services(), Silence::kOtherKind, "it is about services");
    const policy::PolicyPart part{"rule", "a", "spec.rules[0]"};
    log.Meet(pods(), part);
  }

  const PolicyInfo& pods() const { return *infos_.at("about-pods"); }
  const PolicyInfo& services() const { return *infos_.at("about-services"); }

  base::Arena arena_;
  std::shared_ptr<const engine::PolicySet> set_;
  std::map<std::string, const PolicyInfo*> infos_;
  PolicyUses known_;
};

TEST_F(SilenceLogTest, TellsTheObserverWhatWasNoted) {
  SilenceLog log;
  log.Start(known_, *set_);
  TellOfPod(log);
  Scribe first(true);
  log.Replay(first);
  EXPECT_EQ(first.text,
            "ask pods\nabout-pods: no such label\nabout-services: it is about services\n"
            "about-pods meets with spec.rules[0]\n");
}

TEST_F(SilenceLogTest, WhatOthersAskedBeforeIsNotToldAgain) {
  SilenceLog log;
  log.Start(known_, *set_);
  TellOfPod(log);
  // Another thread had a Pod before this one.
  Scribe later(false);
  log.Replay(later);
  EXPECT_EQ(later.text,
            "ask pods\nabout-pods: no such label\nabout-pods meets with spec.rules[0]\n");
}

TEST_F(SilenceLogTest, AThreadAsksOnce) {
  SilenceLog log;
  log.Start(known_, *set_);
  TellOfPod(log);
  known_.NoteResult(pods());
  log.Start(known_, *set_);
  TellOfPod(log);
  Scribe scribe(true);
  log.Replay(scribe);
  EXPECT_EQ(scribe.text, "");
}

}  // namespace
}  // namespace portcullis::pipeline

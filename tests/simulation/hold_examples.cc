// The situations of docs/holds.md, one by one, in the simulated cluster.

#include <algorithm>
#include <cstdio>
#include <map>
#include <set>
#include <string>

#include "background/cluster/objects.h"
#include "background/triggers/journal/journal.h"
#include "background/triggers/journal/sync_state_store.h"
#include "doc/accessors.h"
#include "example.h"
#include "go/encoding.h"
#include "history.h"
#include "input/files.h"
#include "json/json.h"
#include "kube/reflector.h"

namespace portcullis::simulation {
namespace {

void ARestartIsNoMomentOfComparison(Example& e) {
  e.Begin({.data = Form::kCel, .clone = Form::kOperations});
  e.cluster().StopReplicas();
  e.Do(kEdit, 0, "data");
  e.Do(kEdit, 1, "clone");
  e.Do(kRotate);
  e.Start();
  Expect(!e.IsEdited("data", 0));
  Expect(e.ValueOf("clone", 0) == e.ValueOf(kSourceKey));
  Expect(e.IsEdited("clone", 1));
  Expect(e.Held() == Names{"clone-web-1"});
}

void WhatDiffersAfterALostJournalIsHeld(Example& e) {
  e.Begin({.data = Form::kClassic, .clone = Form::kClassic});
  e.cluster().StopReplicas();
  e.Do(kEdit, 0, "data");
  e.Do(kEdit, 1, "clone");
  e.Do(kRotate);
  e.cluster().Delete("secrets/portcullis/portcullis-journal-0");
  e.Start();
  const Names all = {"data-web-0", "clone-web-0", "clone-web-1"};
  Expect(e.Held() == all);
  e.Do(kUpdate);
  e.Restart();
  Expect(e.Held() == all);  // neither an update of the trigger nor a restart ends a hold
  Expect(e.ValueOf("clone", 0) == "first");
  e.Do(kEdit, 1, "data");
  Expect(!e.IsEdited("data", 1));  // an object that was in sync is not held
  e.Do(kRotate);
  Expect(e.ValueOf("clone", 0) == e.ValueOf(kSourceKey));  // only controllers have written it
  e.Do(kRelease, 0, "data");
  e.Do(kDeleteObject, 1, "clone");
  Expect(e.Held().empty());
  Expect(!e.IsEdited("data", 0));
}

void AnEditUnderOperationsIsHeldUntilTheObjectAgrees(Example& e) {
  e.Begin({.data = Form::kOperations});
  const std::string wanted = e.ValueOf("data", 0);
  e.Do(kEdit, 0);
  e.Do(kRemoveKey, 1);
  e.Restart();
  Expect(e.Held() == Names{"data-web-0", "data-web-1"});
  e.cluster().Patch(ObjectKey("data", 0), R"({"data":{"v":")" + wanted + R"("}})");
  e.cluster().RunFor(4000);
  e.Do(kUpdate, 0);
  Expect(e.ValueOf("data", 0) != wanted);
  Expect(e.Held() == Names{"data-web-1"});
}

void AnEditedPasswordStaysThroughUpdatesRestartsAndRenamings(Example& e) {
  e.Begin({.password = Form::kClassic});
  const std::string healthy = e.ValueOf("password", 1);
  e.Do(kEdit, 0, "password");
  e.Do(kAnnotate, 1, "password");
  e.Do(kUpdate, 0);
  e.Do(kRenamePolicy);
  e.Restart();
  e.Do(kUpdate, 0);
  Expect(e.IsEdited("password", 0));
  Expect(e.ValueOf("password", 1) == healthy);
  Expect(e.Held() == Names{"password-web-0"});
  e.Do(kUpdate, 1);
  Expect(e.ValueOf("password", 1) != healthy);
  e.Do(kRelease, 0, "password");
  Expect(!e.IsEdited("password", 0));
  Expect(e.Held().empty());
}

void ACauseThatALeaderSeesDeletes(Example& e) {
  e.Begin({.data = Form::kCel, .clone = Form::kClassic, .budget = true, .shared = true});
  e.Do(kToggleSelection, 0);
  e.Do(kToggleReplicas, 0);
  Expect(e.ValueOf("data", 0) == "gone");
  Expect(e.ValueOf("budget", 0) == "gone");
  e.Do(kToggleSelection, 1);
  Expect(e.ValueOf("shared", 0) == "gone");
  e.Do(kDelete, 1);
  Expect(e.ValueOf("clone", 1) == "gone");
  e.Do(kDeleteSource);
  Expect(e.ValueOf("clone", 0) == "first");
  e.cluster().RunFor(kGracePeriod);
  Expect(e.ValueOf("clone", 0) == "gone");
  Expect(e.Held().empty());
}

void ACauseThatNoLeaderSeesDoesNot(Example& e) {
  e.Begin({.data = Form::kClassic, .clone = Form::kClassic});
  e.cluster().StopReplicas();
  e.Do(kToggleSelection, 0);
  e.Do(kDelete, 1);
  e.Do(kDeleteSource);
  e.Start();
  e.cluster().RunFor(2 * kGracePeriod);
  Expect(e.Held() == Names{"data-web-0", "data-web-1", "clone-web-0", "clone-web-1"});
}

void APolicyThatNoLeaderSeesGoKeepsItsObjects(Example& e) {
  e.Begin({.budget = true});
  e.cluster().StopReplicas();
  e.Do(kDeletePolicy);
  e.Start();
  Expect(e.Held() == Names{"budget-web-0", "budget-web-1"});
  e.cluster().RunFor(2 * kGracePeriod);
  Expect(e.ValueOf("budget", 0) == "budget");
  e.Restart();
  Expect(e.Held() == Names{"budget-web-0", "budget-web-1"});
  e.Do(kDeleteObject, 0, "budget");
  Expect(e.Held() == Names{"budget-web-1"});
}

void AKeyThatIsRemovedInAnOutageIsAnEdit(Example& e) {
  e.Begin({.password = Form::kClassic, .clone = Form::kOperations});
  e.cluster().StopReplicas();
  e.Do(kRemoveKey, 0, "password");
  e.Do(kRemoveKey, 1, "clone");
  e.cluster().Patch(kSourceKey, R"({"stringData":{"v":"second","more":"keys"}})");
  e.Start();
  Expect(e.Held() == Names{"password-web-0", "clone-web-1"});
  Expect(e.ValueOf("clone", 1).empty());
  Expect(e.ValueOf("clone", 0) == "second");  // it lacked a key too, but nobody has removed that
}

void AKeyThatIsRemovedInAPauseIsAnEdit(Example& e) {
  e.Begin({.password = Form::kClassic});
  e.Do(kPause);
  e.Do(kRemoveKey, 0, "password");
  e.Do(kResume);
  e.cluster().RunFor(kUntilListed);
  Expect(e.Held() == Names{"password-web-0"});
}

void WithoutTheFlagOnlyANewPasswordOutlastsAnOutage(Example& e) {
  e.BeginAsGiven({.password = Form::kClassic});
  e.Do(kCreate, 2);
  const std::string labelled = e.ValueOf("password", 2);
  e.cluster().StopReplicas();
  e.Do(kRemoveKey, 0, "password");
  e.Do(kEdit, 1, "password");
  e.Do(kLabel, 2, "password");
  e.Start();
  Expect(e.ValueOf("password", 0).size() == labelled.size());
  Expect(e.IsEdited("password", 1));
  Expect(e.ValueOf("password", 2) == labelled);
  Expect(kube::LabelsOf(e.cluster().server().Find(ObjectKey("password", 2))).StringAt("tier") ==
         "gold");
}

void ASuccessorThatIsACloneSourceIsRefused(Example& e) {
  for (const Form mirror : {Form::kClassic, Form::kCel}) {
    e.BeginAsGiven({.data = Form::kClassic, .mirror = mirror});
    e.Do(kCreateJob);
    e.Restart();
    e.Do(kReplace, 0);
    e.Do(kReplace, 1);
    Expect(e.IsEdited("data", 0));
    Expect(!e.IsEdited("data", 1));
  }
}

void AWriteInAnOutageDoesNotRepeatACreation(Example& e) {
  e.BeginAsGiven({.restart = true});
  const auto pods = [&] {
    return doc::FieldAt(e.cluster().server().Find(TriggerKey(1)), {"spec", "template"});
  };
  const doc::Value before = pods();
  Expect(!doc::FieldAt(before, {"metadata", "annotations"}).is_null());
  e.cluster().StopReplicas();
  e.Do(kScale, 1);
  e.Start();
  Expect(doc::DataEqual(pods(), before));
}

void WhatARenamedPolicyCannotTakeOverIsListed(Example& e) {
  e.BeginAsGiven({.password = Form::kClassic});
  e.Do(kPause);
  e.Do(kRenamePolicy);
  e.Do(kDelete, 1);
  e.Do(kResume);
  e.cluster().RunFor(2 * kGracePeriod);
  e.Restart();
  Expect(ListedNames(e.cluster(), background::BacklogState::kUnclaimed) == Names{"password-web-1"});
}

void ARenamingThatChangesASettingDeletesNoPassword(Example& e) {
  e.Begin({.password = Form::kOperations});
  const std::string drawn = e.ValueOf("password", 1);
  const std::string key = "clusterpolicies//password-0";
  const std::string_view setting = R"("generateExisting":true)";
  std::string spec = json::ToString(doc::MapAt(e.cluster().server().Find(key), "spec"));
  spec.replace(spec.find(setting), setting.size(), R"("generateExisting":false)");
  e.cluster().Patch(key, R"({"spec":)" + spec + "}");
  e.cluster().RunFor(2 * kGracePeriod);
  e.Do(kPause);
  e.DoAtOnce({{kDelete, 1}, {kRenamePolicy}});
  e.Do(kResume);
  e.cluster().RunFor(3 * kGracePeriod);
  Expect(e.ValueOf("password", 1) == drawn);
}

void WhatAPolicyLeavesRightAfterAnEditIsListed(Example& e) {
  e.Begin({.password = Form::kClassic});
  e.DoAtOnce({{kToggleSetting, 0}, {kCrash}, {kRenamePolicy}, {kDelete, 0}});
  e.cluster().RunFor(6 * kGracePeriod);
  Names listed = e.Held();
  listed.merge(ListedNames(e.cluster(), background::BacklogState::kUnclaimed));
  Expect(listed == Names{"password-web-0"});
}

void ASettingOfTheRuleDrawsNoPassword(Example& e) {
  for (const Form form : {Form::kClassic, Form::kCel}) {
    e.Begin({.password = form});
    const std::string drawn = e.ValueOf("password", 0);
    for (const int setting : {0, 1}) e.Do(kToggleSetting, setting);
    Expect(e.ValueOf("password", 0) == drawn);
    Expect(e.Held().empty());
  }
}

void WhatARuleCannotRestoreStaysListed(Example& e) {
  e.Begin({.data = Form::kClassic, .owner = true});
  e.Do(kCreate, 3);  // the rule `data` fails for it
  e.cluster().StopReplicas();
  for (const std::size_t shard : background::kOriginShards)  // as if Kyverno had seen the requests
    e.cluster().Delete("secrets/portcullis/portcullis-journal-" + std::to_string(shard));
  e.Start();
  Expect(e.Held() == Names{"owner-web-0", "owner-web-1", "owner-web-3"});
  e.Do(kDeleteObject, 0, "owner");
  e.Restart();
  Expect(e.Held() == Names{"web-0", "owner-web-1", "owner-web-3"});
  e.Do(kDelete, 0);
  Expect(e.Held() == Names{"owner-web-1", "owner-web-3"});
}

void AnUpdateThatIsRecordedWithoutALeaderDeletes(Example& e) {
  e.Begin({.data = Form::kClassic, .budget = true});
  e.cluster().Stop(e.cluster().leader(), /*is_graceful=*/false);
  e.Do(kToggleSelection, 0);
  e.Do(kScale, 1);
  e.cluster().RunFor(3 * kUntilListed);
  Expect(e.ValueOf("data", 0) == "gone");
  Expect(e.Held() == Names{"budget-web-1"});
}

void ALaterUpdateDoesNotFinishWhatScalingBegan(Example& e) {
  e.Begin({.budget = true});
  e.Do(kScale);
  e.Do(kUpdate);
  Expect(e.Held() == Names{"budget-web-0"});
  e.Do(kScale);
  Expect(e.Held().empty());
  Expect(e.ValueOf("budget", 0) == "budget");
}

void WhatALeaderSawInAPauseDeletesAfterIt(Example& e) {
  e.Begin({.budget = true});
  e.Do(kPause);
  e.Do(kToggleReplicas, 0);
  e.Do(kDelete, 1);
  // A cut-over from Kyverno ends its pause with new Pods.
  e.cluster().StopReplicas();
  e.Do(kResume);
  e.Start();
  Expect(e.ValueOf("budget", 0) == "gone");
  Expect(e.ValueOf("budget", 1) == "gone");
}

void ARecordedUpdateDoesNotWaitForItsOwnTriggerAsHeir(Example& e) {
  e.Begin({.data = Form::kClassic});
  e.Do(kEditPolicy);  // the objects are now older than their rule
  e.Do(kToggleSelection, 0);
  Expect(e.ValueOf("data", 0) == "gone");
}

// The objects and the journal that this release wrote in a real cluster.
doc::Value Recording(const std::string& release, base::Arena& arena) {
  const std::string path = "tests/data/compatibility/holds-" + release + ".json";
  return *json::Parse(arena.CopyString(*input::ReadWhole({.path = path})), arena);
}

void ARollbackFindsTheMarksThatItWrote() {
  base::Arena arena;
  std::map<std::string, std::string> entries;
  std::map<std::string_view, std::string> uids;
  const doc::Value recording = Recording("44ec7724", arena);
  for (const doc::Value& object : doc::Items(recording, "objects")) {
    uids[kube::MetadataField(object, "name")] = kube::MetadataField(object, "uid");
    if (object.StringAt("kind") != "Secret") continue;
    const doc::Value data = doc::MapAt(object, "data");
    for (const auto& [key, value] : data.as_map())
      entries.emplace(key.as_string(), Unpacked(value.as_string()));
  }
  background::TriggerState state;
  for (const auto part :
       {background::JournalPart::kBehind, background::JournalPart::kProtectedObjects}) {
    const std::string& text =
        entries.at(background::JournalKeyOf({"ClusterPolicy//moved/r", uids["a"]}, part));
    background::DecodeJournalPart(text, part, state);
    Expect(background::EncodeJournalPart(state, part) == text);
  }
  Expect(state.marks.needs_comparison);
  Expect(state.marks.unknown_to_kyverno == Names{uids["moved-a"]});
}

void CheckUpgradeFrom(const std::string& release) {
  base::Arena arena;
  const doc::Value recording = Recording(release, arena);
  Cluster cluster(1, {.kyverno_compat = true, .start = doc::IntegerAt(recording, {"time"}) + 10},
                  QuietLog());
  for (const doc::Value& object : doc::Items(recording, "objects")) cluster.server().Load(object);
  Names held;
  for (const doc::Value& name : doc::Items(recording, "held")) held.emplace(name.as_string());
  for (int start = 0; start < 2; ++start) {
    cluster.StartReplicas();
    cluster.RunFor(2 * kResyncPeriod);
    Expect(HeldNames(cluster) == held);
    cluster.StopReplicas();
  }
  Expect(std::ranges::none_of(cluster.server().log(), [](const Write& write) {
    return write.resource->plural == "configmaps";
  }));
}

void AnUpgradeChangesNoObjectAndEndsNoHold() {
  for (const char* release :
       {"44ec7724", "51595222", "8c449c8c", "dab00a1f", "a714e34b", "0fccfecf"})
    CheckUpgradeFrom(release);
}

int RunExamples() {
  for (const auto run : {ARestartIsNoMomentOfComparison,
                         WhatDiffersAfterALostJournalIsHeld,
                         AnEditUnderOperationsIsHeldUntilTheObjectAgrees,
                         AnEditedPasswordStaysThroughUpdatesRestartsAndRenamings,
                         ACauseThatALeaderSeesDeletes,
                         ACauseThatNoLeaderSeesDoesNot,
                         APolicyThatNoLeaderSeesGoKeepsItsObjects,
                         ALaterUpdateDoesNotFinishWhatScalingBegan,
                         WhatALeaderSawInAPauseDeletesAfterIt,
                         AKeyThatIsRemovedInAnOutageIsAnEdit,
                         AKeyThatIsRemovedInAPauseIsAnEdit,
                         WithoutTheFlagOnlyANewPasswordOutlastsAnOutage,
                         ASuccessorThatIsACloneSourceIsRefused,
                         AWriteInAnOutageDoesNotRepeatACreation,
                         WhatARenamedPolicyCannotTakeOverIsListed,
                         ASettingOfTheRuleDrawsNoPassword,
                         ARecordedUpdateDoesNotWaitForItsOwnTriggerAsHeir,
                         WhatARuleCannotRestoreStaysListed,
                         AnUpdateThatIsRecordedWithoutALeaderDeletes,
                         ARenamingThatChangesASettingDeletesNoPassword,
                         WhatAPolicyLeavesRightAfterAnEditIsListed}) {
    Example example;
    run(example);
  }
  RunChangeExamples();
  RunDayTwoExamples();
  RunDeletionExamples();
  RunJournalExamples();
  RunKeptExamples();
  RunLargeRequestExamples();
  RunLeaderChangeExamples();
  RunOrderExamples();
  RunRecordingExamples();
  RunRequesterExamples();
  RunShareExamples();
  RunWaitingExamples();
  AnUpgradeChangesNoObjectAndEndsNoHold();
  ARollbackFindsTheMarksThatItWrote();
  std::printf("%d passed, %d failed\n", Results().passed, Results().failed);
  return Results().failed == 0 ? 0 : 1;
}

}  // namespace
}  // namespace portcullis::simulation

int main() { return portcullis::simulation::RunExamples(); }

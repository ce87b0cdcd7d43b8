// What must survive a crash, a time without a leader or a lost journal, in the simulated cluster.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <ranges>
#include <string>
#include <vector>

#include "example.h"
#include "model.h"

namespace portcullis::simulation {
namespace {

void LoseJournal(Example& e) {
  e.cluster().StopReplicas();
  const auto objects = e.cluster().server().objects();
  for (const auto& [key, object] : objects) {
    if (key.starts_with("secrets/portcullis/portcullis-journal-")) e.cluster().Delete(key);
  }
}

void AHoldOutlastsACrashJustAfterAHandover(Example& e) {
  const std::string key = ObjectKey("shared", 0);
  const auto owner = [&] { return TriggerUidOf(e.cluster().server().Find(key)); };
  e.Begin({.shared = true});
  LoseJournal(e);
  e.Do(kEdit, 0, "shared");
  e.Start();
  Expect(e.Held() == Names{"shared"});
  const std::string heir = UidOf(e.cluster().server().Find(TriggerKey(0)));
  Expect(owner() != heir);
  e.Do(kLag);  // so that the leader does not see its own write
  e.cluster().Delete(TriggerKey(1));
  const std::uint64_t end = e.cluster().now() + kUntilListed;
  while (owner() != heir && e.cluster().now() < end) e.cluster().RunFor(1);
  Expect(owner() == heir);
  e.Do(kCrash);
  e.Do(kHeal);
  e.cluster().RunFor(kResyncPeriod);
  Expect(e.IsEdited("shared", 0) && e.Held() == Names{"shared"});
  e.Do(kRelease, 0, "shared");
  Expect(e.ValueOf("shared", 0) == "shared" && e.Held().empty());
}

void AnEditedPasswordOutlastsATakeoverAndALostJournal(Example& e) {
  e.Begin({.password = Form::kClassic});
  e.Do(kEdit, 0, "password");
  e.Do(kEdit, 1, "password");
  e.Do(kRelease, 1, "password");
  e.Do(kRenamePolicy);
  LoseJournal(e);
  e.Start();
  Expect(e.Held() == Names{"password-web-0"});
  e.Do(kUpdate, 0);
  Expect(e.IsEdited("password", 0));
}

void ANewTriggerLeavesWhatWasAppliedWithoutALeader(Example& e) {
  e.BeginAsGiven({.budget = true});
  e.cluster().StopReplicas();
  e.DoAtOnce({{kApplyOwn, 0}, {kDelete, 0}, {kCreate, 0}, {kRecreatePolicy, 3}});
  e.Start();
  e.Do(kUpdate, 0);
  Expect(e.ValueOf("budget", 0) == "own");
  Expect(ListedNames(e.cluster(), BacklogState::kUnclaimed) == Names{"budget-web-0"});
}

void TheSwitchHoldsEveryDeletionThatIsDue(Example& e) {
  e.Begin({.data = Form::kClassic, .clone = Form::kClassic, .budget = true});
  e.Do(kCreate, 2);
  e.DoAtOnce({{kDeleteSource}, {kDeletePolicy, 0, "budget", 4000}});
  e.cluster().StopReplicas();
  e.DoAtOnce({{kDelete, 0}, {kToggleSelection, 1}});
  e.StopPredicting();
  const Names due = {"data-web-0",  "data-web-1",   "clone-web-0",  "clone-web-1",
                     "clone-web-2", "budget-web-0", "budget-web-1", "budget-web-2"};
  Expect(e.Held() == due);
  e.cluster().StopReplicas();
  e.Do(kDelete, 2);
  e.Start();
  Expect(e.ValueOf("data", 2) == "gone" && e.Held() == due);
}

// The object has outlived its policy, whose last version is unknown.
void APolicyThatReturnsAfterTheSwitchHoldsNothing(Example& e) {
  e.Begin({.budget = true});
  e.Do(kExpireHistory);
  e.DoAtOnce({{kDeletePolicy, 0, "budget", 4 * kResyncPeriod}});
  e.StopPredicting();
  Expect(ListedNames(e.cluster(), BacklogState::kUnclaimed).contains("budget-web-1"));
  e.cluster().StopReplicas();
  e.Do(kRecreatePolicy, 1);
  e.Start();
  e.cluster().RunFor(kResyncPeriod);
  Expect(e.Held().empty());
}

// The watch can show the rule's own write before its answer has arrived.
void AnOrderlyStopRepeatsNoMutation(Example& e) {
  e.BeginAsGiven({.restart = true});
  for (std::uint64_t wait = 0; wait != 60; ++wait) {
    const std::size_t first = e.cluster().server().log().size();
    e.DoAtOnce({{kDelete, 2, "data", 0}, {kCreate, 2, "data", wait / 2}});
    e.Restart();
    const auto is_mutation = [](const Write& write) {
      return IsByControllers(write) && write.Key() == TriggerKey(2);
    };
    const std::vector<Write>& log = e.cluster().server().log();
    Expect(std::ranges::count_if(log | std::views::drop(first), is_mutation) == 1);
  }
}

// The leader stops before its rule for the requester has begun to follow the triggers.
void ABriefLeaderRepeatsNoMutation(Example& e) {
  e.BeginAsGiven({.owner = true, .restart = true});
  Cluster& c = e.cluster();
  for (int round = 0; round != 10; ++round) {
    e.Do(kDelete, 2);
    c.Pause(true);
    c.RunFor(kUntilListed);
    const std::size_t first = c.server().log().size();
    const auto mutations = [&] {
      return std::ranges::count_if(c.server().log() | std::views::drop(first),
                                   [](const Write& write) {
                                     return IsByControllers(write) && write.Key() == TriggerKey(2);
                                   });
    };
    e.DoAtOnce({{kCreate, 2, "data", 0}});
    c.StopReplicas();
    c.Pause(false);
    c.StartReplicas();
    for (const std::uint64_t end = c.now() + kUntilListed; mutations() == 0 && c.now() < end;)
      c.RunFor(1);
    e.Restart();
    Expect(mutations() == 1);
  }
}

}  // namespace

void RunLeaderChangeExamples() {
  for (const auto run :
       {AHoldOutlastsACrashJustAfterAHandover, AnEditedPasswordOutlastsATakeoverAndALostJournal,
        TheSwitchHoldsEveryDeletionThatIsDue, ANewTriggerLeavesWhatWasAppliedWithoutALeader,
        APolicyThatReturnsAfterTheSwitchHoldsNothing, AnOrderlyStopRepeatsNoMutation,
        ABriefLeaderRepeatsNoMutation}) {
    Example example;
    run(example);
  }
}

}  // namespace portcullis::simulation

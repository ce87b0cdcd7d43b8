// Changes of policies that the seeds of `--changes` reach seldom or never.

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "change_history.h"
#include "example.h"
#include "model.h"
#include "team_cluster.h"

namespace portcullis::simulation {
namespace {

using Policy = ChangeActor::Policy;

// The content of a ConfigMap that names the requester.
std::string RequesterAsRevision(bool is_cel) {
  return is_cel ? "' + request.userInfo.username + '" : "{{request.userInfo.username}}";
}

void ASharedBindingForTheRequesterStaysUntilItsLastTrigger(PolicyChange change, bool is_cel,
                                                           std::uint64_t seed) {
  TeamCluster c(seed);
  const auto binding = [&] { return c.server().Find("rolebindings/team-0/lead"); };
  const Policy old{"old", {"lead", "claim"}, is_cel};
  c.Apply(old);
  c.Deploy("ann");
  c.Deploy("bob");
  const std::string uid = UidOf(binding());
  if (change == PolicyChange::kSplit) {
    c.Apply({"new", {"lead"}, is_cel});
    c.Apply({"old", {"claim"}, is_cel});
  } else {
    c.Apply({"new", old.parts, is_cel != (change == PolicyChange::kConvert)});
    c.Remove(old);
  }
  Expect(UidOf(binding()) == uid && PolicyOf(binding()) == "new" && BoundUser(binding()) == "bob");
  PlayFault(c, kRestart);
  c.RunFor(kResyncPeriod);
  c.Undeploy("bob");
  Expect(UidOf(binding()) == uid && BoundUser(binding()) == "ann");
  c.Undeploy("ann");
  Expect(binding().is_null());
}

void ASharedBindingOutlastsACrashJustAfterItsTakeover(bool is_split, std::uint64_t seed) {
  TeamCluster c(seed);
  const auto binding = [&] { return c.server().Find("rolebindings/team-0/lead"); };
  const Policy old{"old", {"lead", "claim"}, /*is_cel=*/is_split};
  c.Apply(old);
  c.Deploy("ann");
  c.Deploy("bob");
  const std::string uid = UidOf(binding());
  c.Apply({"new", {"lead"}, /*is_cel=*/true});
  c.GiveUpFirstPart(old, is_split);
  const std::uint64_t end = c.now() + kUntilListed;
  while (PolicyOf(binding()) != "new" && c.now() < end) c.RunFor(1);
  PlayFault(c, kCrash);
  c.RunFor(2 * kResyncPeriod);
  Expect(BoundUser(binding()) == "bob");
  c.Undeploy("bob");
  Expect(UidOf(binding()) == uid && BoundUser(binding()) == "ann");
}

// The seed chooses the kind of change, the order of its steps, and a fault between them.
void ASharedBindingPassesOnIfTheNewRuleExcludesItsTrigger(std::uint64_t seed) {
  constexpr std::array kFaults = {kHeal, kRestart, kCrash, kLostAnswers};
  const bool is_split = (seed & 1) != 0;
  const bool removes_first = (seed & 2) != 0;
  TeamCluster c(seed);
  const auto binding = [&] { return c.server().Find("rolebindings/team-0/lead"); };
  const Policy old{"old", {"lead", "claim"}, /*is_cel=*/true};
  const Policy owners{"owners", {"owner"}};
  c.Apply(old);
  c.Apply(owners);
  c.Deploy("ann");
  c.Update("ann", "carl");
  c.Deploy("bob");
  const std::string uid = UidOf(binding());
  c.Delete(owners.Key());  // its request for the same trigger has another user
  for (const bool removes : {removes_first, !removes_first}) {
    const Policy next{.name = "new", .parts = {"lead"}, .is_cel = true, .excluded = "bob"};
    removes ? c.GiveUpFirstPart(old, is_split) : Expect(c.Create(next.Json()).ok());
    c.RunFor(1000);
    if (removes == removes_first) PlayFault(c, kFaults[seed / 4 % kFaults.size()]);
  }
  c.RunFor(3 * kGracePeriod);
  c.Heal();
  c.RunFor(2 * kGracePeriod);
  Expect(UidOf(binding()) == uid && PolicyOf(binding()) == "new" && BoundUser(binding()) == "carl");
  c.Undeploy("ann");
  Expect(binding().is_null());
}

void ASharedObjectPassesOnIfItsTriggerGoesDuringAConversion() {
  TeamCluster c(1);
  const auto shared = [&] { return c.server().Find("configmaps/team-0/shared"); };
  const Policy old{.name = "old", .parts = {"shared"}, .revision = RequesterAsRevision(false)};
  c.Apply(old);
  c.Deploy("ann");
  c.Deploy("bob");
  const std::string uid = UidOf(shared());
  c.Delete(old.Key());
  c.RunFor(2000);
  c.Delete("deployments/team-0/bob");
  c.Apply(
      {.name = "new", .parts = old.parts, .is_cel = true, .revision = RequesterAsRevision(true)});
  c.RunFor(3 * kGracePeriod);  // until between two rechecks, which are listed as pending
  Expect(UidOf(shared()) == uid && MapAt(shared(), "data").StringAt("v") == "ann");
  Expect(c.Listed().empty());
}

// A failing trigger delays no revocation, so only the ConfigMap waits.
void ASharedObjectWaitsForARefusedTakeover(bool is_split, bool reads_requester) {
  TeamCluster c(1);
  const auto shared = [&] { return c.server().Find("configmaps/team-0/shared"); };
  Policy policy{"old", {"shared", "access", "claim"}, /*is_cel=*/true};
  if (reads_requester) policy.revision = RequesterAsRevision(true);
  c.Apply(policy);
  c.Deploy("ann");
  c.Deploy("bob");
  const std::string uid = UidOf(shared());
  c.Refuse(
      [](const match::AdmissionRequest& request) { return PolicyOf(request.object) == "new"; });
  c.Apply({.name = "new",
           .parts = {"shared", "access"},
           .is_cel = true,
           .revision = policy.revision,
           .excluded = "bob"});
  policy.parts = {"claim"};
  is_split ? c.Apply(policy) : c.Remove(policy);
  c.RunFor(10 * kGracePeriod);
  Expect(UidOf(shared()) == uid && c.server().Find("rolebindings/team-0/access").is_null());
  c.Refuse([](const match::AdmissionRequest&) { return false; });
  c.RetryFailed();
  c.RunFor(kResyncPeriod);
  Expect(UidOf(shared()) == uid && PolicyOf(shared()) == "new");
}

void AnUnrelatedRuleInheritsNoRequest(bool is_split) {
  TeamCluster c(1);
  const Policy old{"old", {"lead", "claim"}, /*is_cel=*/true};
  c.Apply(old);
  c.Deploy("ann");
  c.Deploy("bob");
  c.Apply({"new", {"editor"}, /*is_cel=*/true});
  c.Deploy("carl");
  c.GiveUpFirstPart(old, is_split);
  c.RunFor(2000);
  PlayFault(c, kRestart);
  c.RunFor(2 * kResyncPeriod);
  for (const std::string name : {"lead", "editor-ann", "editor-bob"})
    Expect(c.server().Find("rolebindings/team-0/" + name).is_null());
  Expect(BoundUser(c.server().Find("rolebindings/team-0/editor-carl")) == "carl");
  Expect(c.Listed().empty());
}

void AnObjectStaysIfItsSuccessorLacksTheRequest(bool is_cel, bool is_merged) {
  TeamCluster c(1);
  const Policy old{"old", {"claim", "access"}};
  Policy next{.name = "new",
              .parts = {"shared"},
              .is_cel = is_cel,
              .revision = RequesterAsRevision(is_cel)};
  c.Deploy("ann");
  if (is_merged) c.Apply(next);
  c.Apply({.name = old.name, .parts = old.parts, .generates_existing = true});
  next.parts.emplace_back("claim");
  c.Apply(next);
  c.Delete(old.Key());
  c.RunFor(kGracePeriod / 2);
  Expect(c.Listed().size() == 2);
  for (const background::Backlog::Item& item : c.Listed()) Expect(item.remedy.command.empty());
  c.RunFor(2 * kGracePeriod);
  Expect(ListedNames(c, background::BacklogState::kUnclaimed) == Names{"claim-ann"});
  Expect(!c.server().Find("configmaps/team-0/claim-ann").is_null());
  Expect(c.server().Find("rolebindings/team-0/access").is_null());
}

// Returns the policy's JSON with `text` in front of `before`.
std::string JsonWith(const Policy& policy, std::string_view text, std::string_view before) {
  std::string out = policy.Json();
  return out.insert(out.find(before), text);
}

constexpr std::string_view kExcludesRobot =
    R"("exclude":{"any":[{"subjects":[{"kind":"User","name":"robot"}]}]},)";

// Each of the new policies reads the requester, for whom the old one has recorded nothing.
void ABindingStaysOnlyIfItsSuccessorSeemsToGenerateIt(bool is_split) {
  const Policy classic{"new", {"access"}};
  const auto cel = [](std::string_view part, const std::string& excluded) {
    return JsonWith({.name = "new", .parts = {part}, .is_cel = true, .excluded = excluded},
                    "request.userInfo.username != 'robot' && ", "object.metadata.name !=");
  };
  std::string of_other_triggers = JsonWith(classic, kExcludesRobot, R"("match")");
  of_other_triggers.insert(of_other_triggers.find(R"("kinds")"), R"("names":["other"],)");
  const std::map<std::string, bool> keeps_binding = {
      {JsonWith(classic, kExcludesRobot, R"("match")"), true},
      {JsonWith(classic, R"("subjects":[{"kind":"User","name":"ann"}],)", R"("resources")"), true},
      {JsonWith(classic, "{{request.userInfo.username}}-", R"(team")"), true},
      {cel("access", "none"), true},
      {of_other_triggers, false},
      {cel("access", "ann"), false},
      {cel("lead", "none"), false}};
  for (const auto& [next, stays] : keeps_binding) {
    TeamCluster c(1);
    const Policy old{"old", {"access", "claim"}, /*is_cel=*/is_split};
    c.Apply(old);
    c.Deploy("ann");
    Expect(c.Create(next).ok());
    c.GiveUpFirstPart(old, is_split);
    c.RunFor(3 * kGracePeriod);
    PlayFault(c, kRestart);
    c.RunFor(3 * kGracePeriod);
    Expect(c.server().Find("rolebindings/team-0/access").is_null() != stays);
    Expect(c.Listed().size() == (stays ? 1U : 0U));
  }
}

void ACloneIsListedIfItsSuccessorLacksTheRequest() {
  TeamCluster c(1);
  constexpr std::string_view kPolicy = R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy",
      "metadata":{"name":"%1"},"spec":{"background":false,"rules":[{"name":"pull",%2
      "match":{"any":[{"resources":{"kinds":["Deployment"]}}]},
      "generate":{"apiVersion":"v1","kind":"Secret","name":"pull","namespace":"team-0",
      "synchronize":true,"clone":{"namespace":"team-1","name":"source"}}}]}})";
  c.Create(R"({"kind":"Secret","metadata":{"namespace":"team-1","name":"source"}})");
  c.Create(Fill(kPolicy, {"old", ""}));
  c.RunFor(kUntilListed);
  c.Deploy("ann");
  c.Create(Fill(kPolicy, {"new", kExcludesRobot}));
  c.Remove({"old", {}});
  Expect(ListedNames(c, background::BacklogState::kUnclaimed) == Names{"pull"});
  c.Delete("secrets/team-0/pull");
  c.Update("ann", "ann");
  Expect(PolicyOf(c.server().Find("secrets/team-0/pull")) == "new" && c.Listed().empty());
}

// With kNone, the trigger of the binding is deleted. The other changes exclude it.
void ABindingBesideAPasswordLosesItsFormerUser(PolicyChange change, std::uint64_t seed) {
  TeamCluster c(seed);
  const auto binding = [&] { return c.server().Find("rolebindings/team-0/lead"); };
  const auto password = [&] {
    return MapAt(c.server().Find("secrets/team-0/password-ann"), "data").StringAt("v");
  };
  const Policy old{"old", {"password", "lead"}, /*is_cel=*/true};
  c.Apply(old);
  c.Deploy("ann");
  c.Deploy("bob");
  Expect(BoundUser(binding()) == "bob");
  const std::string uid = UidOf(binding());
  const std::string before(password());
  Policy next = old;
  next.excluded = "bob";
  if (change == PolicyChange::kRename) next.name = "new";
  change == PolicyChange::kNone ? c.Undeploy("bob") : c.Apply(next);
  if (change == PolicyChange::kRename) c.Remove(old);
  c.RunFor(2 * kGracePeriod);
  Expect(UidOf(binding()) == uid && BoundUser(binding()) == "ann");
  Expect(FieldAt(binding(), {"metadata", "annotations"}).is_null());
  Expect(!before.empty() && password() == before);
}

// The warning about a rule that matches UPDATE advises this.
void MatchingOnlyCreationsKeepsTheObjects(bool is_cel) {
  TeamCluster c(1);
  const auto binding = [&] { return c.server().Find("rolebindings/team-0/editor-ann"); };
  const auto password = [&] {
    return MapAt(c.server().Find("secrets/team-0/password-ann"), "data").StringAt("v");
  };
  const Policy old{"old", {"editor", "password"}, is_cel};
  c.Apply(old);
  c.Deploy("ann");
  c.Update("ann", "bob");
  const std::string uid = UidOf(binding());
  const std::string before(password());
  const Policy next{.name = is_cel ? "old" : "new",
                    .parts = old.parts,
                    .is_cel = is_cel,
                    .operations = R"(["CREATE"])"};
  c.Apply(next);
  if (!is_cel) c.Remove(old);
  c.Update("ann", "carl");
  Expect(UidOf(binding()) == uid && BoundUser(binding()) == "bob" &&
         PolicyOf(binding()) == next.name);
  Expect(!before.empty() && password() == before && c.Listed().empty());
}

// The binding is named after the requester, so the rule only keeps that of the first one.
void WhatARuleOnlyKeptStaysIfItHasASuccessor(bool has_successor, Action fault) {
  TeamCluster c(1);
  const auto create = [&c](const Policy& policy) {
    c.Create(JsonWith(policy, "{{request.userInfo.username}}-", "{{request.object.metadata.name"));
    c.RunFor(kUntilListed);
  };
  const Policy old{"old", {"editor"}};
  create(old);
  c.Deploy("ann");
  c.Update("ann", "bob");
  if (has_successor) create({.name = "new", .parts = old.parts, .operations = R"(["CREATE"])"});
  c.Delete(old.Key());
  c.RunFor(kGracePeriod / 2);
  PlayFault(c, fault);
  c.RunFor(3 * kGracePeriod);
  Expect(c.server().Find("rolebindings/team-0/editor-ann-ann").is_null() != has_successor);
  Expect(ListedNames(c, BacklogState::kUnclaimed).contains("editor-ann-ann") == has_successor);
}

// The watch of ConfigMaps begins only when the first one has been generated.
void TheFirstSharedObjectHasAnHeir(std::uint64_t seed) {
  TeamCluster c(seed);
  const auto shared = [&] { return c.server().Find("configmaps/team-0/shared"); };
  c.Apply({"old", {"shared"}, /*is_cel=*/true});
  c.Create(R"({"kind":"Deployment","metadata":{"namespace":"team-0","name":"ann"}})");
  c.RunFor(seed % 8);
  c.Deploy("bob");
  const std::string uid = UidOf(shared());
  c.Undeploy(std::string(LabelsOf(shared()).StringAt("generate.kyverno.io/trigger-name")));
  Expect(!uid.empty() && UidOf(shared()) == uid);
}

void APolicyWithASelectorCanBeSplit(std::string_view remaining_part, bool removes_first) {
  TeamCluster c(1);
  const auto binding = [&] { return c.server().Find("rolebindings/team-0/access"); };
  Policy old{
      .name = "old", .parts = {remaining_part, "access"}, .is_cel = true, .has_selector = true};
  const Policy next{"new", {"access"}};
  c.Apply(old);
  c.Deploy("ann");
  const std::string uid = UidOf(binding());
  old.parts.pop_back();
  c.Apply(removes_first ? old : next);
  c.Apply(removes_first ? next : old);
  Expect(UidOf(binding()) == uid && PolicyOf(binding()) == "new");
}

// The last policy is offered the binding twice: by the deleted policy, and by the one that it
// splits.
void ASplitCanFollowATakeoverAtOnce(std::uint64_t seed) {
  TeamCluster c(seed);
  const auto binding = [&] { return c.server().Find("rolebindings/team-0/access"); };
  const Policy old{"old", {"access", "claim"}, /*is_cel=*/true};
  const Policy renamed{"renamed", old.parts, /*is_cel=*/true};
  c.Apply(old);
  c.Deploy("ann");
  const std::string uid = UidOf(binding());
  c.Apply(renamed);
  PlayFault(c, kLag);
  c.Delete(old.Key());
  const std::uint64_t end = c.now() + kUntilListed;
  while (PolicyOf(binding()) != "renamed" && c.now() < end) c.RunFor(1);
  c.Create(Policy{"last", {"access"}, /*is_cel=*/true}.Json());
  c.RunFor(seed % 4 * 300);
  c.GiveUpFirstPart(renamed, /*is_split=*/true);
  c.RunFor(2 * kGracePeriod);
  Expect(UidOf(binding()) == uid && PolicyOf(binding()) == "last");
}

void AnUnfinishedSplitOutlastsARecreation() {
  TeamCluster c(1);
  const Policy rest{"old", {"access"}, /*is_cel=*/true};
  c.Apply({"old", {"access", "claim"}, /*is_cel=*/true});
  c.Deploy("ann");
  c.Apply({.name = "new", .parts = {"claim"}, .revision = RequesterAsRevision(false)});
  c.Apply(rest);
  c.Delete(rest.Key());
  c.Apply(rest);
  c.RunFor(3 * kGracePeriod);
  Expect(!c.server().Find("configmaps/team-0/claim-ann").is_null());
}

void ARuleForOtherNamesKeepsNothing() {
  TeamCluster c(1);
  const Policy old{"old", {"claim"}};
  c.Apply(old);
  c.Deploy("ann");
  c.Apply({.name = "new", .parts = {"shared"}, .revision = RequesterAsRevision(false)});
  Expect(!c.server().Find("configmaps/team-0/claim-ann").is_null());
  c.Remove(old);
  Expect(c.server().Find("configmaps/team-0/claim-ann").is_null());
}

void ATenantWaitsForAFailingSuccessor() {
  TeamCluster c(1);
  const auto owner = [&](const std::string& key) { return PolicyOf(c.server().Find(key)); };
  const Policy old{"old", {"shared", "access"}, /*is_cel=*/true};
  c.Apply(old);
  c.Deploy("ann");
  c.Apply({.name = "rival", .parts = old.parts, .generates_existing = true, .ns = "team-0"});
  c.Apply({"new", {"access"}});
  c.Refuse(
      [](const match::AdmissionRequest& request) { return PolicyOf(request.object) == "new"; });
  c.Remove(old);
  Expect(owner("rolebindings/team-0/access") == "old" &&
         owner("configmaps/team-0/shared") == "rival");
  c.Refuse([](const match::AdmissionRequest&) { return false; });
  c.RetryFailed();
  c.RunFor(kResyncPeriod);
  Expect(owner("rolebindings/team-0/access") == "new");
}

void AFailingSuccessorCanBeReplaced(bool is_split, bool is_replaced) {
  TeamCluster c(1);
  const auto claim = [&] { return c.server().Find("configmaps/team-0/claim-ann"); };
  const Policy old{"old", {"shared", "claim"}, /*is_cel=*/true};
  const Policy failing{"failing", {"claim"}};
  c.Apply(old);
  c.Deploy("ann");
  c.Refuse(
      [](const match::AdmissionRequest& request) { return PolicyOf(request.object) == "failing"; });
  c.Apply(failing);
  is_split ? c.Apply({"old", {"shared"}, /*is_cel=*/true}) : c.Remove(old);
  c.RunFor(10 * kGracePeriod);
  c.Delete(failing.Key());
  c.RunFor(kGracePeriod * 3 / 4);
  Expect(PolicyOf(claim()) == "old");
  if (is_replaced) c.Apply({"new", {"claim"}});
  c.RunFor(kGracePeriod);
  Expect(is_replaced ? PolicyOf(claim()) == "new" : claim().is_null());
}

// At each recheck, the deleted trigger holds its deletion, and the other trigger holds its update.
void AnObjectThatTwoTriggersHoldStaysListed(std::uint64_t seed) {
  TeamCluster c(seed, {.kyverno_compat = true});
  c.Apply({"old", {"shared"}, /*is_cel=*/true});
  c.Deploy("ann");
  c.Deploy("bob");
  c.RunFor(kUntilListed);
  c.StopReplicas();
  c.Undeploy("ann");
  c.StartReplicas();
  c.RunFor(kResyncPeriod);
  bool stays_listed = true;
  for (const std::uint64_t end = c.now() + 5 * kResyncPeriod; c.now() < end; c.RunFor(200))
    stays_listed = stays_listed && HeldNames(c) == Names{"shared"};
  Expect(stays_listed);
  stays_listed = true;
  c.RunFor(kResyncPeriod / 3);
  c.Undeploy("bob");  // it is unclaimed until the next recheck holds it again
  for (const std::uint64_t end = c.now() + 2 * kResyncPeriod; c.now() < end; c.RunFor(200))
    stays_listed = stays_listed && std::ranges::count(c.Listed(), "ConfigMap team-0/shared",
                                                      &background::Backlog::Item::object) == 1;
  Expect(stays_listed);
}

// Another webhook delays the old rule's last write until the new rule has taken the others over.
void ARenamedRuleTakesOverALateObject() {
  TeamCluster c(1);
  const TeamCluster::Policy old{.name = "old", .parts = {"owner"}, .is_cel = true};
  c.Apply(old);
  c.Deploy("bob");
  c.DelayWrites([](const Value& object) -> std::uint64_t {
    return PolicyOf(object) == "old" ? kGracePeriod / 2 : 0;
  });
  c.Deploy("ann");
  c.Create(TeamCluster::Policy{.name = "new", .parts = {"owner"}, .is_cel = true}.Json());
  c.Remove(old);
  const Value binding = c.server().Find("rolebindings/team-0/owner-ann");
  Expect(PolicyOf(binding) == "new" && BoundUser(binding) == "ann");
}

}  // namespace

void RunChangeExamples() {
  ARenamedRuleTakesOverALateObject();
  for (const std::uint64_t seed : {1U, 2U, 3U}) {
    for (const auto change : {PolicyChange::kNone, PolicyChange::kEditMatch, PolicyChange::kRename})
      ABindingBesideAPasswordLosesItsFormerUser(change, seed);
    for (const bool is_split : {false, true})
      ASharedBindingOutlastsACrashJustAfterItsTakeover(is_split, seed);
    for (const bool is_cel : {false, true}) {
      ASharedBindingForTheRequesterStaysUntilItsLastTrigger(PolicyChange::kRename, is_cel, seed);
      ASharedBindingForTheRequesterStaysUntilItsLastTrigger(PolicyChange::kConvert, is_cel, seed);
    }
    ASharedBindingForTheRequesterStaysUntilItsLastTrigger(PolicyChange::kSplit, /*is_cel=*/true,
                                                          seed);
  }
  for (const bool is_cel : {false, true}) {
    for (const bool is_merged : {false, true})
      AnObjectStaysIfItsSuccessorLacksTheRequest(is_cel, is_merged);
  }
  for (std::uint64_t seed = 1; seed <= 16; ++seed) {
    ASharedBindingPassesOnIfTheNewRuleExcludesItsTrigger(seed);
    ASplitCanFollowATakeoverAtOnce(seed);
  }
  for (const bool is_cel : {false, true}) MatchingOnlyCreationsKeepsTheObjects(is_cel);
  for (const std::string_view part : {"claim", "password"}) {
    for (const bool removes_first : {false, true})
      APolicyWithASelectorCanBeSplit(part, removes_first);
  }
  ASharedObjectPassesOnIfItsTriggerGoesDuringAConversion();
  ACloneIsListedIfItsSuccessorLacksTheRequest();
  for (const bool has_successor : {false, true}) {
    for (const Action fault : {kHeal, kRestart})
      WhatARuleOnlyKeptStaysIfItHasASuccessor(has_successor, fault);
  }
  for (std::uint64_t seed = 1; seed <= 40; ++seed) TheFirstSharedObjectHasAnHeir(seed);
  AnUnfinishedSplitOutlastsARecreation();
  ARuleForOtherNamesKeepsNothing();
  ATenantWaitsForAFailingSuccessor();
  for (const bool is_split : {false, true}) {
    ABindingStaysOnlyIfItsSuccessorSeemsToGenerateIt(is_split);
    AnUnrelatedRuleInheritsNoRequest(is_split);
    for (const bool reads_requester : {false, true})
      ASharedObjectWaitsForARefusedTakeover(is_split, reads_requester);
    for (const bool is_replaced : {false, true})
      AFailingSuccessorCanBeReplaced(is_split, is_replaced);
  }
  for (std::uint64_t seed = 1; seed <= 8; ++seed) AnObjectThatTwoTriggersHoldStaysListed(seed);
}

}  // namespace portcullis::simulation

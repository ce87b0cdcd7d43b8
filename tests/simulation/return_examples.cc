// The data of a deleted trigger waits for the grace period. A trigger that returns unchanged
// carries on with it, and any other trigger of that name waits for a hand-over.

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "promise_cluster.h"

namespace portcullis::simulation {
namespace {

constexpr Trigger kFirstTeam{.kind = "Team", .ns = ""};
constexpr Trigger kOtherTeam{.kind = "Team", .ns = "", .labels = R"("v":"second")"};
constexpr Manifest kOwnerBinding{.kind = "RoleBinding", .value = "<v>"};

std::vector<Manifest> DataOfTeam() { return {kNamespace, kClaim, kPassword, kDatabase}; }

// Creates the first team with its data and a binding, and returns the identities of that data.
Names AddTeam(PromiseCluster& c, const Manifest& binding = kOwnerBinding) {
  std::vector<Manifest> objects = DataOfTeam();
  objects.push_back(binding);
  c.Apply({.objects = objects, .triggers = {"Team"}});
  c.Add(kFirstTeam);
  c.Rest();
  return c.Identities(DataOfTeam());
}

// Returns true if the backlog has only work that the controllers will do.
bool NeedsNoUser(const PromiseCluster& c) {
  return std::ranges::all_of(c.Listed(),
                             [](const auto& item) { return item.state == BacklogState::kPending; });
}

// Returns the command that the backlog offers for the team, or "".
std::string HandOverOf(const PromiseCluster& c) {
  for (const auto& item : c.Listed()) {
    if (item.state == BacklogState::kFailed) return item.remedy.command;
  }
  return {};
}

void TheDataOfADeletedTriggerWaitsButItsAccessEnds(PromiseCluster& c) {
  AddTeam(c);
  const std::uint64_t deleted = c.now();
  c.Delete(kFirstTeam.Key());
  Expect(c.GoesAtOnce(kOwnerBinding.Key()));
  Expect(c.RunUntil([&c] {
    return std::ranges::count(c.Listed(), BacklogState::kDeleting,
                              &background::Backlog::Item::state) == 4;
  }));
  const auto count = [&c] {
    return std::ranges::count_if(DataOfTeam(), [&c](const auto& one) { return c.Has(one.Key()); });
  };
  Expect(c.RunUntil([&] { return count() != 4; }, kMinute) && c.now() >= deleted + kGracePeriod);
  Expect(c.RunUntil([&] { return count() == 0; }));
}

// The seed chooses how soon the team returns.
void AnUnchangedTriggerCarriesOn(PromiseCluster& c) {
  const Names before = AddTeam(c);
  c.Delete(kFirstTeam.Key());
  c.RunFor((c.seed() - 1) * (c.seed() - 1) * 400);
  c.Add(kFirstTeam);
  Expect(c.BoundUsers() == Names{"first"});
  c.Rest();
  Expect(c.Identities(DataOfTeam()) == before && NeedsNoUser(c));
  for (const Manifest& object : DataOfTeam())
    Expect(TriggerUidOf(c.Find(object.Key())) == c.Uid(kFirstTeam.Key()));
}

// The rule has stopped wanting the data before the trigger is replaced.
void DataThatNoRuleWantsOutlastsAReplacement(PromiseCluster& c) {
  const std::vector<Manifest> data = {kClaim, kPassword};
  c.Apply({.objects = {kClaim, kPassword, kOwnerBinding}});
  c.AddTrigger("a");
  c.Rest();
  const Names before = c.Identities(data);
  c.Apply({.objects = {kClaim, kPassword, kOwnerBinding}, .label = "mistyped"});
  c.Rest();
  c.RemoveTrigger("a");
  c.AddTrigger("a");
  c.Restart();
  c.Rest();
  Expect(c.Identities(data) == before);
  c.RemoveTrigger("a");
  Expect(
      c.RunUntil([&c] { return !c.Has(kClaim.Key()) && !c.Has(kPassword.Key()); }, 20 * kMinute));
}

enum class Difference : std::uint8_t { kContent, kRequester, kLeader };

void AnyOtherTriggerOfThatNameWaitsForOneCommand(PromiseCluster& c, Difference difference) {
  const Names before =
      AddTeam(c, difference == Difference::kRequester ? kBinding.With("<user>") : kOwnerBinding);
  c.Remove(kFirstTeam.Key());
  if (difference == Difference::kLeader) c.Interrupt(Interruption::kRestart);
  c.Add(difference == Difference::kContent ? kOtherTeam : kFirstTeam, "bob");
  c.Rest();
  Expect(c.Identities(DataOfTeam()) == before && c.BoundUsers().empty());

  const std::string uid = c.Uid(kFirstTeam.Key());
  const std::string label = " generate.kyverno.io/trigger-uid=" + uid;
  Expect(HandOverOf(c) == "kubectl label --overwrite namespaces/a" + label +
                              " && kubectl -n shop label --overwrite databases.example.com/a "
                              "persistentvolumeclaims/a secrets/a" +
                              label);
  for (const Manifest& object : DataOfTeam())
    c.Edit(object.Key(),
           Fill(R"({"metadata":{"labels":{"generate.kyverno.io/trigger-uid":"%1"}}})", {uid}));
  c.Rest();
  Expect(c.Identities(DataOfTeam()) == before && c.BoundUsers().size() == 1 && NeedsNoUser(c));
}

// The Namespace of a classic rule for CREATE alone outlasts the grace period.
void ALookAlikeThatComesTooLateInheritsNothing(PromiseCluster& c) {
  c.Apply(
      {.objects = {kNamespace, kOwnerBinding}, .triggers = {"Team"}, .operations = kCreateOnly});
  c.Add(kFirstTeam);
  const std::string first = c.Uid(kFirstTeam.Key());
  c.Remove(kFirstTeam.Key());
  c.Rest();
  c.Add(kFirstTeam);
  c.Rest();
  Expect(TriggerUidOf(c.Find(kNamespace.Key())) == first && c.BoundUsers().empty());
}

// The claim is older than the Namespace of the trigger that has taken it over. That must not pass
// for a Namespace that was deleted and created again.
void DataThatIsOlderThanTheNamespaceOfItsTriggerWaitsToo(PromiseCluster& c) {
  const Trigger first{.kind = "Team"};
  const Trigger second{.name = "b", .kind = "Team", .ns = "later"};
  const Manifest claim = kClaim.Named("shared").In("vault");
  c.Apply({.objects = {claim}, .triggers = {"Team"}});
  c.Add(first);
  const Names before = c.Identities({claim});
  c.Add(kNamespace.Named("later"));
  c.Add(second);
  c.Remove(first.Key());
  c.Rest();
  c.Remove(second.Key());
  c.Add(second);
  c.Rest();
  Expect(c.Identities({claim}) == before && NeedsNoUser(c));
}

void ACustomResourceBesideItsDeletedTriggerRaisesNoAlert(PromiseCluster& c) {
  c.Apply({{kDatabase}});
  c.AddTrigger("a");
  c.Rest();
  c.RemoveTrigger("a");
  Expect(c.Has(kDatabase.Key()) && !c.IsListed(kDatabase.Key()));
  Expect(c.ListedAs(BacklogState::kPending).size() == 1);
  c.Rest();
  Expect(!c.Has(kDatabase.Key()));
}

}  // namespace

void RunReturnExamples() {
  Try<TheDataOfADeletedTriggerWaitsButItsAccessEnds>(ClusterWide());
  Try<AnUnchangedTriggerCarriesOn>(ClusterWide().Seeds(5));
  Try<DataThatNoRuleWantsOutlastsAReplacement>(ClusterWide());
  for (const Difference one : {Difference::kContent, Difference::kRequester, Difference::kLeader})
    Try<AnyOtherTriggerOfThatNameWaitsForOneCommand>(ClusterWide(), one);
  Try<ALookAlikeThatComesTooLateInheritsNothing>(Classic());
  Try<DataThatIsOlderThanTheNamespaceOfItsTriggerWaitsToo>(ClusterWide());
  Try<ACustomResourceBesideItsDeletedTriggerRaisesNoAlert>(Generating());
}

}  // namespace portcullis::simulation

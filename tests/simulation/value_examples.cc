// A random value is drawn once for all objects that use it, and a time in an object is that of the
// object's creation.

#include <algorithm>
#include <cstdint>
#include <ctime>
#include <string>
#include <string_view>

#include "background/cluster/objects.h"
#include "go/time.h"
#include "promise_cluster.h"

namespace portcullis::simulation {
namespace {

Manifest SecretWith(std::string_view content) { return {.kind = "Secret", .content = content}; }

// The trigger's label `members` names the two Secrets that get one random value.
const Policy& PairPolicy() {
  static const Policy kPolicy{{kPassword.ForEach("<members>").With("<drawn>")}};
  return kPolicy;
}

constexpr std::string_view kPairLabel = R"("members":"server.client")";

bool DoesPairAgree(PromiseCluster& c) {
  const std::string value = c.ValueOf(kPassword.Key("server"));
  return !value.empty() && value == c.ValueOf(kPassword.Key("client"));
}

void APasswordStaysWhileTheKeysBesideItFollow(PromiseCluster& c) {
  const std::string key = kPassword.Key();
  c.Apply({{SecretWith(R"("stringData":{"v":"<random>","host":"<v>.<lookup>"})")}});
  c.AddTrigger("a");
  const Names before = c.Identities({kPassword});
  c.Label("a", "v", "second");
  c.Patch(Trigger{}.Key(), R"({"spec":{"replicas":2}})", "/scale");
  c.SetValue(kLookup, "example");
  c.Restart();
  c.Edit(key, R"({"stringData":{"host":"edited"}})");
  Expect(c.ValueOf(key, "host") == "second.example");
  c.Apply({{SecretWith(R"("stringData":{"v":"x-<random>","port":"1"})")}});
  Expect(c.ValueOf(key, "host").empty() && c.ValueOf(key, "port") == "1");
  for (const bool is_on : {false, true})
    c.Apply({.objects = {kPassword}, .synchronizes = is_on, .reaches_existing = is_on});
  c.Rest();
  Expect(c.Identities({kPassword}) == before &&
         HasAnnotation(c.Find(key), "portcullis/random-keys"));
}

void APasswordSurvivesAnyEditOfItsRule(PromiseCluster& c) {
  c.Apply({{kPassword, kConfigMap}});
  c.AddTrigger("a");
  const Names before = c.Identities({kPassword});
  for (const Manifest& edited : {kPassword.With("fixed"), kPassword.Named("typo"),
                                 SecretWith(R"("stringData":{"w":"<random>"})"), kBinding}) {
    c.Apply({{edited, kConfigMap}});
    c.Restart();
    c.Rest();
    Expect(c.Identities({kPassword}) == before);
  }
  Expect(c.IsListed(kPassword.Key()));
}

void APasswordThatSomebodyHasSetStays(PromiseCluster& c, bool has_leader) {
  c.Apply({{kPassword}});
  c.AddTrigger("a");
  if (!has_leader) c.StopReplicas();
  c.SetValue(kPassword, "by hand");
  c.Lead();
  c.Label("a", "v", "second");
  c.Apply({.objects = {kPassword}, .name = "renamed"});
  c.RemovePolicy();
  c.LoseJournal();
  c.Lead();
  c.Rest();
  Expect(c.ValueOf(kPassword.Key()) == "by hand");
}

void OnlyTheAnnotationReplacesAPassword(PromiseCluster& c) {
  c.Apply({{kPassword}});
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name);
  const std::string first = c.ValueOf(kPassword.Key());
  c.Edit(kPassword.Key(), R"({"stringData":{"added":"by hand"}})");
  c.Label("a", "on", "");
  c.Label("a", "on", "yes");
  Expect(first.size() == 16 && c.ValueOf(kPassword.Key()) == first);
  c.AskToOverwrite(kPassword.Key());
  const std::string second = c.ValueOf(kPassword.Key());
  c.Rest();
  Expect(second.size() == 16 && second != first && c.ValueOf(kPassword.Key()) == second);
  Expect(c.WritesOf(kPassword.Key("b")) == 1);
}

void ObjectsWithOneRandomValueAgreeAfterARepairOrANewDraw(PromiseCluster& c) {
  c.Apply(PairPolicy());
  c.Add(Trigger{.labels = kPairLabel});
  const std::string first = c.ValueOf(kPassword.Key("server"));
  c.Restart();
  c.Remove(kPassword.Key("server"));
  Expect(DoesPairAgree(c) && c.ValueOf(kPassword.Key("server")) == first);
  c.AskToOverwrite(kPassword.Key("client"));
  Expect(DoesPairAgree(c) && c.ValueOf(kPassword.Key("server")) != first);
}

void ObjectsWithOneRandomValueAgreeAfterARefusalOrACrash(PromiseCluster& c, bool crashes) {
  c.Apply(PairPolicy());
  c.RefuseWritesOf("client");
  c.Add(Trigger{.labels = kPairLabel});
  const Names before = c.Identities({kPassword}, "server");
  if (crashes) c.Interrupt(Interruption::kCrash);
  c.Refuse({});
  c.Rest();
  Expect(DoesPairAgree(c) && c.Identities({kPassword}, "server") == before);
}

// The seed chooses the time between the two triggers.
void ObjectsWithOneRandomValueAgreeIfTwoTriggersRace(PromiseCluster& c) {
  c.Apply(PairPolicy());
  c.Create(Trigger{.name = "a", .labels = kPairLabel}.Json());
  c.RunFor(c.seed() - 1);
  c.Add(Trigger{.name = "b", .labels = R"("members":"client.server")"});
  c.RunFor(kResyncPeriod);
  Expect(DoesPairAgree(c));
}

void ARandomNameStaysAndItsBindingGoesWithTheTrigger(PromiseCluster& c) {
  c.Apply({{kBinding.Named("role-<random>").With("<v>"), kConfigMap.With("<random>")}});
  c.AddTrigger("a");
  c.Label("a", "v", "second");
  c.Restart();
  c.Rest();
  Expect(c.BoundUsers() == Names{"second"} && c.CountWrites() == 3);
  c.Label("a", "on", "");
  c.RunFor(kStep);
  Expect(c.BoundUsers().empty());
}

void ABindingNamesTheAccountThatWasDrawn(PromiseCluster& c) {
  c.Apply({{Manifest{.kind = "ServiceAccount", .name = "<drawn>"}, kBinding.With("<drawn>")}});
  c.AddTrigger("a");
  const std::string account = c.ValueOf(kBinding.Key());
  c.Restart();
  c.Remove(kBinding.Key());
  c.Rest();
  Expect(c.BoundUsers() == Names{account} && c.Has("serviceaccounts/shop/" + account));
}

void ATimeInAnObjectIsThatOfItsCreation(PromiseCluster& c) {
  const Manifest note{.content = R"("data":{"v":"<now>","label":"<v>"})"};
  c.Apply({{note}});
  c.AddTrigger("a");
  c.Restart();
  c.Label("a", "v", "second");
  c.Rest();
  const Value stored = c.Find(note.Key());
  Expect(ValueIn(stored, "label") == "second" &&
         background::SecondsOf(ValueIn(stored)) ==
             background::SecondsOf(MetadataField(stored, "creationTimestamp")));
}

void TheRealTimeDecidesWhatABindingGrants(PromiseCluster& c) {
  const std::string spec =
      Fill(R"("until":"%1")", {go::FormatRfc3339({std::time(nullptr) + 30, 0, 0})});
  c.Apply({{kBinding.With("expired-<expired>"), kConfigMap.With("expired-<expired>")}});
  c.Add(Trigger{.spec = spec});
  Expect(c.BoundUsers() == Names{"expired-false"});
  c.Rest();
  Expect(c.BoundUsers() == Names{"expired-true"} && c.ValueOf(kConfigMap.Key()) == "expired-false");
}

}  // namespace

void RunValueExamples() {
  Try<APasswordStaysWhileTheKeysBesideItFollow>(Generating());
  Try<APasswordSurvivesAnyEditOfItsRule>(ClusterWide());
  Try<OnlyTheAnnotationReplacesAPassword>(Generating());
  Try<ObjectsWithOneRandomValueAgreeAfterARepairOrANewDraw>(ClusterWide());
  for (const bool flag : {false, true}) {
    Try<APasswordThatSomebodyHasSetStays>(ClusterWide(), flag);
    Try<ObjectsWithOneRandomValueAgreeAfterARefusalOrACrash>(ClusterWide(), flag);
  }
  Try<ObjectsWithOneRandomValueAgreeIfTwoTriggersRace>(ClusterWide().Seeds(10));
  Try<ARandomNameStaysAndItsBindingGoesWithTheTrigger>(ClusterWide());
  Try<ABindingNamesTheAccountThatWasDrawn>(Cel());
  Try<ATimeInAnObjectIsThatOfItsCreation>(ClusterWide());
  Try<TheRealTimeDecidesWhatABindingGrants>(ClusterWide());
}

}  // namespace portcullis::simulation
